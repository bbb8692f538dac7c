/** Ctrl K, the search screen and related conversations. */
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { fill, hides, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { put } from '../kit/nodes/projects.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { befriend } from '../kit/social/chats.ts'
import { subjects } from '../kit/social/subjects.ts'

const chats = {
  'Japan in spring': ['Which hotel is near the station?', 'The hotel by the river.'],
  'Car': ['My Golf squeals', 'The brakes are worn.'],
  'Rome': ['A hotel in Rome', 'Try Trastevere.'],
}

let node: SocialNode
beforeEach(async () => {
  node = forTest(await socialNode({ handle: 'bo' }))
  const conversations = Object.entries(chats).map(([title, texts]) => ({
    id: title,
    title,
    messages: texts.map((content, at) => ({ role: at % 2 ? 'assistant' : 'user', content })),
  }))
  await node.call('imports.open', { paths: [put(join(testFolder(), 'chats.json'), JSON.stringify(conversations))] })
  await node.node.idle()
})

const marksIn = (element: HTMLElement) => [...element.querySelectorAll('mark')].map(({ textContent }) => textContent)

it.each([
  ['japan hotel', /^Japan in spring/, ['Japan', 'hotel']],
  ['golf brakes', /^Car/, ['Golf', 'brakes']],
])('finds “%s” from Ctrl K when the words are in different places of a conversation', async (words, name, marks) => {
  await openApp(node, '/notes')
  await user.keyboard('{Control>}k{/Control}')
  await fill(screen.findByRole('combobox', { name: 'Search or type a command' }), words)
  const [first] = within(await screen.findByRole('group', { name: 'Conversations' })).getAllByRole('option')
  expect(first?.textContent).toMatch(name)
  expect(first && marksIn(first).sort()).toEqual(marks)
})

it('says in Ctrl K which conversations have only some of the words', async () => {
  await openApp(node, '/notes')
  await user.keyboard('{Control>}k{/Control}')
  await fill(screen.findByRole('combobox', { name: 'Search or type a command' }), 'japan hotel')
  await screen.findByRole('option', { name: /^Rome\s*Some of the words/ })
  expect(screen.getByRole('option', { name: /^Japan/ }).textContent).not.toContain('Some of the words')
})

it('shows one entry for each conversation, with its other passages a press away', async () => {
  await openApp(node, '/search')
  await fill(screen.findByRole('searchbox'), 'japan hotel')
  await shows('1 result')
  await hides('Nothing has all the words')
  const [first, second] = await screen.findAllByRole('article')
  expect(first?.textContent).not.toContain('Some of the words')
  expect(second?.textContent).toMatch(/^RomeSome of the words/)
  await press('1 more in this conversation')
  for (const text of chats['Japan in spring']) await shows(text)
})

it('shows a friend’s post beside a conversation on its subject, and that conversation beside the post', async () => {
  const ada = forTest(await socialNode({ handle: 'ada' }))
  await befriend(ada, node)
  const items = [(await ada.call('library.capture', { title: 'Feeding', text: subjects.feeding })).id]
  await ada.call('shares.create', { items, policy: { people: [node.did] } })
  await settled(ada, node)
  const { id } = await node.call('library.capture', { title: 'Flat bread', text: subjects.starter })
  await openApp(node, `/c/${id}`)
  await user.click(await screen.findByRole('link', { name: /^Feeding\s*Shared by/ }))
  await shows(subjects.feeding)
  await shows('Flat bread', await screen.findByRole('list', { name: 'Related' }))
})

it.each([
  ['project', 'kitchen', 'New kitchen'],
  ['circle', 'club', 'Book club'],
])('opens a %s from Ctrl K by any word of its name', async (_, typed, name) => {
  await node.call('projects.create', { name: 'New kitchen' })
  await node.call('circles.create', { name: 'Book club' })
  await openApp(node, '/notes')
  await user.keyboard('{Control>}k{/Control}')
  await fill(screen.findByRole('combobox', { name: 'Search or type a command' }), typed)
  await user.click(await screen.findByRole('option', { name: new RegExp(`^${name}`) }))
  await screen.findByRole('heading', { level: 1, name })
})

it('says that it is loading until the first results arrive', async () => {
  const searched = Promise.withResolvers<void>()
  await openApp(node, '/search', {
    intercept: (route, send) => (route.includes('Trastevere') ? searched.promise.then(send) : send()),
  })
  await fill(screen.findByRole('searchbox'), 'Trastevere')
  await shows('Loading …')
  searched.resolve()
  await shows('1 result')
  await hides('Loading …')
})

it('gives the two groups of commands in Ctrl K different headings', async () => {
  await openApp(node, '/notes')
  await user.keyboard('{Control>}k{/Control}')
  await fill(screen.findByRole('combobox', { name: 'Search or type a command' }), 'dark mode')
  await within(await screen.findByRole('group', { name: 'More commands' })).findByRole('option', { name: /^Light theme/ })
  expect(screen.getByRole('group', { name: 'Commands' }).textContent).toContain('Dark theme')
})

it('opens a standalone note from Ctrl K', async () => {
  await node.call('notes.create', { text: 'Buy limes' })
  await node.call('notes.create', { text: 'Call the dentist' })
  await node.node.idle()
  await openApp(node, '/import')
  await user.keyboard('{Control>}k{/Control}')
  await fill(screen.findByRole('combobox', { name: 'Search or type a command' }), 'limes')
  await user.click(await screen.findByRole('option', { name: /Buy limes/ }))
  await shows('Buy limes', await screen.findByRole('listitem', { current: true }))
})

it('warns when the first date of a filter is after the last', async () => {
  await openApp(node, '/search')
  await press(/^Filter/)
  await user.click(await screen.findByRole('radio', { name: 'Custom range' }))
  await user.type(screen.getByLabelText('From'), '2025-03-01')
  await user.type(screen.getByLabelText('To'), '2025-02-01')
  await shows('The first date is after the last one')
})
