import { expect, it } from 'vitest'
import { reasonToSkip } from './replies.ts'
import { type PageState, type SaveResult, SaveSchedule } from './save-schedule.ts'

/** The seconds, of the first 150, at which a tab saves. */
function savesOf(pageAt: (second: number) => Partial<PageState>, result: SaveResult = 'saved', inputAt = -1): number[] {
  const schedule = new SaveSchedule()
  return Array.from({ length: 150 }, (_, second) => second).filter((second) => {
    if (second === inputAt) schedule.noteInput()
    const isDue =
      schedule.observe({ conversation: 'a', length: 0, ending: '', isAnswering: false, ...pageAt(second) }, second * 1000) === 0
    if (isDue) schedule.finish(result, second * 1000)
    return isDue
  })
}
const ticking = (second: number) => ({ ending: String(Math.floor(second / 20)) })

it('saves an opened conversation once, and nothing while the tab is idle', () => expect(savesOf(() => ({}))).toEqual([2]))

it('saves an unchanged page again once a rate limit’s wait is over', () =>
  expect(savesOf(() => ({}), { waitMs: 70_000 })).toEqual([2, 72, 142]))

it('waits while the page shows that it is answering, or its text still grows', () => {
  expect(savesOf((second) => ({ isAnswering: second < 30 }))).toEqual([32])
  expect(savesOf((second) => ({ ending: String(Math.min(second, 30)) }))).toEqual([32])
})

it('ignores a page that changes by itself, until the person uses it', () => {
  expect(savesOf(ticking, 'unchanged', 110)).toEqual([2, 110])
})

it('saves an answer that arrives after a request was in vain, with no sign of answering', () => {
  const page = (second: number) => (second < 40 ? { length: 100 } : { length: 400, ending: 'answer' })
  expect(savesOf(page, 'unchanged')).toEqual([2, 42])
})

it('saves a page whose clock never lets it become quiet, once', () => {
  expect(savesOf((second) => ({ ending: String(second) }), 'unchanged')).toEqual([60])
})

it('tries once a minute while VIVIM is not running', () => expect(savesOf(() => ({}), 'later')).toEqual([2, 62, 122]))

it('leaves a deleted conversation alone, and saves the next one', () => {
  expect(savesOf((second) => ({ ...ticking(second), conversation: second < 140 ? 'a' : 'b' }), 'never', 50)).toEqual([2, 142])
})

it.each([
  [{ is_temporary_chat: true }, 'temporary'],
  [{ conversation: { temporary: true } }, 'temporary'],
  [{ current_node: 'a', mapping: { a: { message: { status: 'in_progress' } } } }, 'unfinished'],
  [{ data: { biz_data: { chat_messages: [{ status: 'WIP' }] } } }, 'unfinished'],
  [{ is_temporary: false, responses: [{ partial: true }, { partial: false }] }, undefined],
])('judges the reply %j as %s', (reply, reason) => {
  expect(reasonToSkip({ site: 'chatgpt', replies: [JSON.stringify(reply)] })).toBe(reason)
})
