import { expect, it } from 'vitest'
import { withoutSaved } from './drafts.ts'

it('leaves only the newly typed text in a draft when the user kept typing while the draft was being saved', () => {
  expect(withoutSaved('Buy limes')('Buy limes\nand call')).toBe('and call')
  expect(withoutSaved('something else')('and call')).toBe('and call')
})
