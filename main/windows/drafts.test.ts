import { expect, it } from 'vitest'
import { createDrafts } from './drafts.ts'

const [window, other] = [{ sender: {} }, { sender: {} }]

it('returns only a window’s own unsaved text drafts, and throws “locked” while the app is locked', () => {
  let open = true
  const { handlers: drafts, withheld } = createDrafts(() => open)
  drafts['drafts.keep']({ place: 'note', text: 'half a tho' }, window)
  drafts['drafts.keep']({ place: 'snippet', text: 'kept meanwhile' }, window)
  open = false
  drafts['drafts.keep']({ place: 'note', text: 'half a thought' }, window)
  drafts['drafts.keep']({ place: 'snippet', text: '' }, window)
  expect(() => drafts['drafts.load'](undefined, window)).toThrow(expect.objectContaining({ code: 'locked' }))
  expect([withheld(window.sender), withheld(other.sender)]).toEqual([true, false])
  open = true
  expect(withheld(window.sender)).toBe(false)
  expect(drafts['drafts.load'](undefined, window)).toEqual({ note: 'half a thought' })
  expect(drafts['drafts.load'](undefined, other)).toEqual({})
})

it('keeps only the 50 most recent text drafts of a window', () => {
  const drafts = createDrafts(() => true).handlers
  for (let n = 0; n < 60; n++) drafts['drafts.keep']({ place: `note ${n}`, text: 'x' }, window)
  expect(Object.keys(drafts['drafts.load'](undefined, window))).toEqual(Array.from({ length: 50 }, (_, n) => `note ${n + 10}`))
})
