import { expect, it } from 'vitest'
import { createDrafts } from './drafts.ts'

const [window, other] = [{ sender: {} }, { sender: {} }]

it('returns to each window only its own unsaved text drafts, and throws “locked” instead while the app is locked', () => {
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

it('drops a window’s oldest unsaved text drafts when the window stores more than 50', () => {
  const drafts = createDrafts(() => true).handlers
  for (let n = 0; n < 60; n++) drafts['drafts.keep']({ place: `note ${n}`, text: 'x' }, window)
  expect(Object.keys(drafts['drafts.load'](undefined, window))).toEqual(Array.from({ length: 50 }, (_, n) => `note ${n + 10}`))
})
