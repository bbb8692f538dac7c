/** Collecting answers from stars, tags, search results and the list, and sharing them as one post. */

import { afterAll, expect, it } from 'vitest'
import { isPartHeading } from '../../node-core/contract/social/parts.ts'
import { forgetEntryStates } from '../../renderer/app/entry-state.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { fill, hides, loaded, navigate, openApp, press, screen, shows, user, waitFor, within } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { circleOf } from '../kit/social/feed.ts'
import { importTurns } from '../kit/social/turns.ts'

const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
afterAll(() => Promise.all([ada.close(), bo.close()]))
await circleOf(ada, 'Growers', [bo])

const fruits = ['plums', 'pears', 'figs', 'quinces', 'apples', 'cherries', 'grapes', 'olives']
const questionOn = (fruit: string) => `When are the ${fruit} picked?`
const chats = []
for (const fruit of fruits) {
  const turns = [questionOn(fruit), `Harvest ${fruit} when ripe.\n\nStore them cool.`, 'And then what happens?', 'Enjoy them.']
  const chat = await importTurns(ada, turns, { title: `Growing ${fruit}`, folder: fileFolder() })
  await ada.call('stars.add', { target: chat.messages[1] })
  chats.push(chat)
}

const tick = async (name: string | RegExp) => user.click(await screen.findByRole('checkbox', { name }))
const headings = () => screen.getAllByRole<HTMLInputElement>('textbox', { name: /^Heading of part/ }).map(({ value }) => value)
const listsParts = (...expected: string[]) => waitFor(() => expect(headings()).toEqual(expected))
async function send() {
  await tick('Growers')
  await press('Share', screen.getByRole('dialog'))
  await shows('Shared · Delivered')
  const [post] = (await bo.call('feed.list', {})).items
  return { ...post, headings: post.content.units.filter(isPartHeading).map(({ text }) => text.trim()) }
}
async function shareStarred(...some: string[]): Promise<void> {
  forgetEntryStates()
  await openApp(ada, '/')
  await user.click(await screen.findByRole('link', { name: 'Show all' }))
  for (const fruit of some) await tick(new RegExp(`Harvest ${fruit}`))
  if (some.length === 0) await press('Select all')
  await press('Share')
  await screen.findByRole('textbox', { name: 'Heading of part 1' })
}

it('shares eight starred answers in five presses, as a post whose card and outline list them', async () => {
  await shareStarred()
  const { id } = await send()
  await shows('0 selected')
  await openApp(bo, '/feed')
  await screen.findByRole('link', { name: '8 parts' })
  expect([...document.querySelectorAll('.v-card-parts li')].map((item) => item.textContent)).toEqual(fruits.map(questionOn))
  await navigate(`/post/${id}`)
  const heading = await screen.findByRole('heading', { name: `1. ${questionOn('plums')}` })
  await shows('ChatGPT', heading.closest<HTMLElement>('[role="feed"]') ?? heading)
  if (!screen.queryByRole('complementary', { name: 'Outline' })) await press('Outline')
  await screen.findByRole('button', { name: `2. ${questionOn('pears')}` })
})

it('sends the parts as they were moved by keyboard, removed and renamed', async () => {
  await shareStarred('figs', 'plums', 'pears', 'olives')
  screen.getByRole('button', { name: 'Move part 1 down' }).focus()
  await user.keyboard('{Enter}{Enter}')
  await listsParts(...['plums', 'pears', 'figs', 'olives'].map(questionOn))
  await press('Remove part 2')
  expect(document.activeElement).toBe(screen.getByRole('button', { name: 'Remove part 2' }))
  await fill(screen.getByRole('textbox', { name: 'Heading of part 3' }), 'Oil')
  await fill(screen.getByRole('textbox', { name: 'Title' }), 'Harvest')
  const post = await send()
  expect(post.headings).toEqual([`## 1. ${questionOn('plums')}`, `## 2. ${questionOn('figs')}`, '## 3. Oil'])
  expect(post.content.title).toBe('Harvest')
  expect(post.text).not.toContain('pears')
})

it('brings a removed part back with Undo, and keeps what was typed meanwhile', async () => {
  await shareStarred('apples', 'grapes')
  await press('Remove part 1')
  await fill(screen.getByRole('textbox', { name: 'Heading of part 1' }), 'Wine')
  await press('Undo')
  await listsParts(questionOn('apples'), 'Wine')
  expect((await send()).headings).toEqual([`## 1. ${questionOn('apples')}`, '## 2. Wine'])
})

it('leads back to an arranged post after a reload, until it is sent', async () => {
  await shareStarred('cherries', 'figs')
  await press('Move part 1 down')
  await fill(screen.getByRole('textbox', { name: 'Title' }), 'Late summer')
  await waitFor(async () => expect((await ada.call('drafts.get', { place: 'newest collection' })).text).toContain('Late summer'))
  await openApp(ada, '/')
  await press(/Late summer/, await screen.findByRole('region', { name: 'Unfinished post' }))
  await listsParts(questionOn('figs'), questionOn('cherries'))
  expect((await send()).content.title).toBe('Late summer')
  await hides('Unfinished post')
  await waitFor(async () => expect(await ada.call('drafts.get', { place: 'newest collection' })).toEqual({ text: '' }))
})

async function arrange(title: string, ...some: string[]): Promise<void> {
  await shareStarred(...some)
  await fill(screen.getByRole('textbox', { name: 'Title' }), title)
  await waitFor(async () => expect((await ada.call('drafts.get', { place: 'newest collection' })).text).toContain(title))
}

it('opens no editor until a draft that could not be read has been read', async () => {
  await arrange('Stone fruit', 'plums', 'cherries')
  let isFailing = true
  const failure = () => Response.json({ code: 'internal', status: 500, title: 'Failed.' }, { status: 500 })
  await openApp(ada, '/shares', {
    intercept: async (route, send) => (isFailing && /^GET .*drafts\?place=share/.test(route) ? failure() : await send()),
  })
  await press(/Stone fruit/)
  await screen.findByRole('button', { name: 'Try again' })
  expect(screen.queryByRole('textbox', { name: 'Title' })).toBeNull()
  isFailing = false
  await press('Try again')
  await screen.findByDisplayValue('Stone fruit')
  await press('Discard draft')
  await hides('Unfinished post')
})

it('keeps the way back to the newest arrangement when an older one is discarded', async () => {
  await arrange('Older', 'pears', 'quinces')
  await arrange('Newer', 'grapes', 'olives')
  await shareStarred('pears', 'quinces')
  await press('Discard draft')
  await navigate('/shares')
  await press(/Newer/)
  await press('Discard draft')
  await hides('Unfinished post')
})

it('drops a suggested heading when the turn that it came from is left out', async () => {
  await openApp(ada, '/')
  await press('List options')
  await press('Select')
  for (const fruit of ['plums', 'pears'])
    await user.click(await screen.findByRole('checkbox', { name: new RegExp(`Growing ${fruit}`) }))
  await press('Share')
  await waitFor(() => expect(headings().sort()).toEqual(['Growing pears', 'Growing plums']))
  const [, second] = headings()
  await press('Trim')
  await press('Leave out')
  await listsParts('', second)
  expect((await send()).headings).toEqual(['## 1.', `## 2. ${second}`])
})

it('shares answers that were selected in two searches', async () => {
  await openApp(ada, '/search')
  await fill(screen.findByRole('searchbox'), 'harvest cherries')
  await press('Select')
  await tick(/Harvest cherries/)
  await fill(screen.getByRole('searchbox'), 'harvest quinces')
  await tick(/Harvest quinces/)
  await press('Share')
  await listsParts(questionOn('cherries'), questionOn('quinces'))
})

it('lists a tag’s passages, and says that a private one is left out', async () => {
  const closed = await importTurns(ada, ['What is the dose?', 'A low one.'])
  for (const target of [chats[0].units[1], chats[0].units[2], chats[1].messages[1], closed.messages[1]])
    await ada.call('tags.add', { target, tag: 'Exam' })
  await ada.call('projects.set-private', { conversations: [closed.id], private: true })
  await openApp(ada, '/passages')
  await user.selectOptions(await screen.findByRole('combobox', { name: 'Show' }), 'Exam')
  const list = await screen.findByRole('list', { name: 'Passages tagged “Exam”' })
  expect(within(list).getAllByRole('listitem')).toHaveLength(3)
  await press('Select all')
  await press('Share')
  await shows('1 part is left out')
  await loaded()
  const post = await send()
  expect([post.content.title, post.headings.length, post.content.units.length]).toEqual(['Exam', 2, 6])
})
