import { expect, it, vi } from 'vitest'
import { createDrafts } from './drafts.ts'
import { type ReloadDeps, reloadWhenDatabaseIsLost } from './lost-database.ts'

const lost = new DOMException('Connection to Indexed Database server lost. Refresh the page to try again', 'UnknownError')

function openPage(stored = new Map<string, string>(), changes: Partial<ReloadDeps> = {}) {
  const drafts = createDrafts({ offers: () => false, call: () => Promise.reject() }, new EventTarget())
  const reload = vi.fn()
  const storage = () => ({ getItem: (key: string) => stored.get(key) ?? null, setItem: stored.set.bind(stored) })
  const failed = reloadWhenDatabaseIsLost({ drafts, storage, typed: () => [], now: () => 0, reload, ...changes })
  return { drafts, reload, failed, stored }
}

it('carries a draft across the reload, without leaving it in storage', () => {
  const first = openPage(undefined, { typed: () => ['See you at six'] })
  first.drafts.write('chat', 'See you at six')
  first.failed(lost)
  expect(first.reload).toHaveBeenCalledOnce()
  expect(openPage(first.stored).drafts.text('chat')).toBe('See you at six')
  expect([...first.stored.values()].join()).not.toContain('six')
})

it('reloads while a field holds the text of a message’s draft', () => {
  const { drafts, failed, reload } = openPage(undefined, { typed: () => ['At "six"'] })
  drafts.write('chat', JSON.stringify({ key: 'one', text: 'At "six"' }))
  failed(lost)
  expect(reload).toHaveBeenCalledOnce()
})

it.for([
  [9, 0],
  [11, 1],
] as const)('after a reload %i minutes ago, reloads %i times', ([minutes, times]) => {
  const first = openPage()
  first.failed(lost)
  const second = openPage(first.stored, { now: () => minutes * 60_000 })
  second.failed(lost)
  second.failed(lost)
  expect(second.reload).toHaveBeenCalledTimes(times)
})

it.for<[string, Partial<ReloadDeps>, Error]>([
  ['for another error', {}, new DOMException('The disk is full.', 'QuotaExceededError')],
  ['while a field holds text that is not a draft', { typed: () => ['Half a reply'] }, lost],
  ['if the drafts cannot be stored', { storage: () => expect.unreachable() }, lost],
])('does not reload %s', ([, changes, error]) => {
  const { drafts, failed, reload } = openPage(undefined, changes)
  drafts.write('chat', 'See you at six')
  failed(error)
  expect([reload.mock.calls, drafts.text('chat')]).toEqual([[], 'See you at six'])
})
