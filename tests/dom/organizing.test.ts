/** The overview, saved searches and the selection bar. */
import { expect, it } from 'vitest'
import { forgetEntryStates } from '../../renderer/app/entry-state.ts'
import { forTest } from '../kit/cleanup.ts'
import { done, fill, navigate, openApp, press, screen, shows, user, waitFor } from '../kit/dom/app.ts'
import { chat, chatsOnSubjects, importChats, unknownIds } from '../kit/exports/subjects.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

async function library() {
  const node = forTest(await socialNode())
  const run = await importChats(node, [...chatsOnSubjects, chat('Long', 'First question', 'Second question')])
  const count = async (input: object) => (await node.call('conversations.select', input)).items.length
  return { node, run, count }
}

it('tags a subject’s chats from the import’s report, until Undo', async () => {
  const { node, run, count } = await library()
  await openApp(node, `/import/${run.id}`)
  await press(/^Marathon/)
  await shows('10 results')
  await press('Select all')
  await shows('10 selected')
  await fill(screen.findByRole('textbox', { name: 'Tag' }), 'running')
  await press('Add a tag')
  await shows('Added “running” to 10 conversations.')
  expect(await count({ tag: ['running'] })).toBe(10)
  await press('Undo')
  await shows('Undone.')
  expect(await count({ tag: ['running'] })).toBe(0)
})

it('shows the overview on the import screen once an import finishes there', async () => {
  const node = forTest(await socialNode())
  await openApp(node, '/import')
  await shows('Try sample data')
  await importChats(node, chatsOnSubjects)
  await press(/^Marathon/)
  await shows('10 results')
})

it('shows the overview in the welcome once an import finishes there', async () => {
  const node = forTest(await socialNode())
  await openApp(node, '/welcome?step=import')
  await shows('Try sample data')
  await importChats(node, chatsOnSubjects)
  await press(/^Marathon/)
  await shows('10 results')
})

it('opens a subject after a reload and a failed read, by an address without its words', async () => {
  const { node } = await library()
  await openApp(node)
  await press(/^Marathon/)
  await shows('10 results')
  const address = location.pathname + location.search
  expect(address).not.toMatch(/marathon/i)
  forgetEntryStates()
  let isDown = true
  await openApp(node, address, {
    intercept: (route, send) => (isDown && route.includes('/subjects') ? Promise.reject(new TypeError('fetch failed')) : send()),
  })
  const again = await screen.findByRole('button', { name: 'Try again' })
  isDown = false
  await user.click(again)
  await shows('10 results')
  await fill(screen.getByRole('searchbox'), 'second')
  await shows('1 result')
  expect(location.search).toBe('')
})

it('shows no order numbers after Select all', async () => {
  const { node } = await library()
  await openApp(node, '/search')
  await fill(screen.findByRole('searchbox'), 'tenancy')
  await press('Select all')
  await shows('10 selected')
  const ticks = screen.getAllByRole('checkbox', { checked: true })
  expect(new Set(ticks.map((tick) => tick.closest('label')?.textContent))).toEqual(new Set(['']))
})

it('offers only tagging and archiving for more than 10,000', async () => {
  const { node } = await library()
  const items = unknownIds(10_001).map((id) => ({ id, archived: false, private: false }))
  await openApp(node, '/search', {
    intercept: async (route, send) => (route.includes('/conversation-selection') ? Response.json({ items, next: null }) : send()),
  })
  await fill(screen.findByRole('searchbox'), 'tenancy')
  await press('Select all')
  await shows('Only tagging and archiving take more than 10,000 at once.')
  const isOff = (name: string | RegExp) => screen.getByRole('button', { name }).matches(':disabled, [aria-disabled=true]')
  await waitFor(() => expect(isOff('Archive')).toBe(false))
  expect([/^Move/, 'Make private', /^Export/, 'Delete …'].map(isOff)).toEqual([true, true, true, true])
})

it('keeps the selection when a double click on Select all ends on another row', async () => {
  const { node } = await library()
  await openApp(node, '/search')
  await fill(screen.findByRole('searchbox'), 'tenancy')
  await press('Select')
  await press('Select all')
  await shows('10 selected')
  const [row] = await screen.findAllByRole('checkbox')
  row?.dispatchEvent(new window.MouseEvent('click', { bubbles: true, cancelable: true, detail: 2 }))
  await press('Archive')
  await shows('Archived 10 conversations.')
})

it('deletes the chats with one question', async () => {
  const { node, count } = await library()
  await openApp(node)
  await press('Chats with one question')
  await press('Select all')
  await shows('40 selected')
  await press('Delete …')
  await press('Delete permanently')
  await shows('Deleted 40 conversations.')
  expect(await count({})).toBe(1)
})

it('keeps later matches private when the user ticks that while making a search’s results private', async () => {
  const { node, count } = await library()
  await openApp(node, '/search')
  await fill(screen.findByRole('searchbox'), 'tenancy')
  await press('Select all')
  await shows('10 selected')
  await press('Make private')
  await user.click(await screen.findByLabelText('Keep such chats private'))
  await press('Make private', await screen.findByRole('dialog'))
  await shows('10 conversations became private.')
  await importChats(node, [chat('Later', 'My new tenancy')])
  expect(await count({ private: true })).toBe(11)
})

it('opens a saved search with its filters by its address', async () => {
  const { node } = await library()
  const { id } = await node.call('saved-searches.save', { name: 'Long ones', q: 'question', filters: { questions: 'few' } })
  await openApp(node)
  await navigate(`/search?saved=${id}`)
  await shows('2 to 5 questions')
  await press('Saved search')
  await press('Delete search')
  await done()
  expect((await node.call('saved-searches.list', {})).items).toEqual([])
})

it('archives only a project’s chats after Select all on its page', async () => {
  const { node, count } = await library()
  const { id: project } = await node.call('projects.create', { name: 'Baking' })
  const { items } = await node.call('conversations.select', { q: 'sourdough' })
  await node.call('projects.move', { conversations: items.map(({ id }) => id), project })
  await openApp(node, `/projects/${project}`)
  const page = await screen.findByRole('main')
  await press('Select', page)
  await press('Select all', page)
  await shows('10 selected')
  await press('Archive')
  await shows('Archived 10 conversations.')
  expect([await count({ archived: true }), await count({ archived: true, project: [project] })]).toEqual([10, 10])
})
