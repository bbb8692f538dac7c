import { expect, it } from 'vitest'
import { accessLevelOf, grantableLevels } from './session-rights.ts'

it('labels a session with the lowest access level (“read”, “write” or “all”) that covers all of its permissions', () => {
  expect(accessLevelOf(['read'])).toBe('read')
  expect(accessLevelOf(['write'])).toBe('write')
  expect(accessLevelOf(['read', 'write'])).toBe('write')
  expect(accessLevelOf(['read', 'share'])).toBe('all')
  expect(accessLevelOf(['read', 'write', 'share', 'admin'])).toBe('all')
})

it('offers an access level for a new session only if the current session has all of that level’s permissions', () => {
  expect(grantableLevels(['read', 'write', 'share', 'admin'])).toEqual(['read', 'write', 'all'])
  expect(grantableLevels(['read', 'admin'])).toEqual(['read'])
  expect(grantableLevels([])).toEqual([])
})
