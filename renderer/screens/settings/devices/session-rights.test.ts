import { expect, it } from 'vitest'
import { accessLevelOf, grantableLevels } from './session-rights.ts'

it('never displays fewer capabilities than a session really has', () => {
  expect(accessLevelOf(['read'])).toBe('read')
  expect(accessLevelOf(['write'])).toBe('write')
  expect(accessLevelOf(['read', 'write'])).toBe('write')
  expect(accessLevelOf(['read', 'share'])).toBe('all')
  expect(accessLevelOf(['read', 'write', 'share', 'admin'])).toBe('all')
})

it('offers to delegate only the capabilities that the session has', () => {
  expect(grantableLevels(['read', 'write', 'share', 'admin'])).toEqual(['read', 'write', 'all'])
  expect(grantableLevels(['read', 'admin'])).toEqual(['read'])
  expect(grantableLevels([])).toEqual([])
})
