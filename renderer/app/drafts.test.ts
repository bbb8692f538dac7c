import { expect, it } from 'vitest'
import { VivimError } from '../../node-core/contract/errors.ts'
import { createDrafts } from './drafts.ts'
import type { Host } from './host.ts'

/** The app's side of it; `locked` refuses. */
function appWith(held: Record<string, string>) {
  const app = { held, locked: false }
  const answer = (name: string, input: unknown): unknown => {
    if (app.locked) throw new VivimError('locked')
    if (name === 'drafts.load') return { ...held }
    const { place, text } = input as { place: string; text: string }
    held[place] = text
    return undefined
  }
  const host: Pick<Host, 'offers' | 'call'> = {
    offers: () => true,
    call: async (name, input) => answer(name, input) as never,
  }
  return { app, host }
}
const browser: Pick<Host, 'offers' | 'call'> = { offers: () => false, call: () => Promise.reject(new VivimError('not-found')) }

it('asks for confirmation when the user leaves the page with an unsaved draft', () => {
  const page = new EventTarget()
  const drafts = createDrafts(browser, page)
  const goes = () => page.dispatchEvent(new Event('beforeunload', { cancelable: true }))
  expect(goes()).toBe(true)
  drafts.write('note', ' ')
  expect(goes()).toBe(true)
  drafts.write('note', 'half a thought')
  expect(goes()).toBe(false)
  drafts.write('note', '')
  expect(goes()).toBe(true)
})

it('restores a saved draft after the app is unlocked, and appends any text typed while the app was locked', async () => {
  const { app, host } = appWith({ note: 'half a', snippet: 'another' })
  const drafts = createDrafts(host, new EventTarget())
  app.locked = true
  await drafts.restore()
  drafts.write('note', 'thought')
  app.locked = false
  expect(app.held['note']).toBe('half a')
  await drafts.restore()
  expect([drafts.text('note'), drafts.text('snippet')]).toEqual(['half a thought', 'another'])
  expect(app.held['note']).toBe('half a thought')
  // The node was started again: nothing is taken back twice.
  await drafts.restore()
  drafts.write('snippet', '')
  expect([drafts.text('note'), app.held]).toEqual(['half a thought', { note: 'half a thought', snippet: '' }])
})
