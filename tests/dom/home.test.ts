/** The library's home. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { HOUR } from '../../node-core/contract/durations.ts'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { conversation, raw } from '../kit/exports/chatgpt.ts'
import { makeRepository } from '../kit/nodes/projects.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, publish } from '../kit/social/feed.ts'
import { claudeSession, importFile } from '../kit/social/sessions.ts'

let home: string
let node: SocialNode
beforeEach(async () => {
  home = testFolder()
  node = forTest(await socialNode({ handle: 'ada', home }))
})

function daysAgo(days: number): number {
  const today = new Date()
  return new Date(today.getFullYear(), today.getMonth(), today.getDate() - days).getTime()
}
function session(folder: string, start: number, prompt: string, answer = 'It works now.') {
  const written = claudeSession(home, { cwd: makeRepository(join(home, folder), `git@git.example.org:${folder}.git`), start })
  written.turn(prompt, answer, { name: 'Edit', input: { file_path: 'a.ts', old_string: 'a', new_string: 'b' }, result: 'Done.' })
  return written
}
const importSessions = () => importFile(node, join(home, '.claude', 'projects'))
function chat(title: string, question: string, time: number) {
  const message = raw('m', { content_type: 'text', parts: [question] }, { author: { role: 'user' }, create_time: time / 1000 })
  const own = { id: title, conversation_id: title, title, create_time: time / 1000, update_time: Date.now() / 1000 }
  return { ...conversation([message]), ...own }
}
function importChats(...chats: object[]) {
  writeFileSync(join(home, 'conversations.json'), JSON.stringify(chats))
  return importFile(node, join(home, 'conversations.json'))
}
const section = (name: string) => screen.findByRole('region', { name })
const headings = (part: HTMLElement) => [...part.querySelectorAll('h2, h3, h4')].map(({ textContent }) => textContent)

it('tells what the agents did yesterday, by project and with outcomes, on a first visit', async () => {
  session('acme/cli', daysAgo(0), 'Fix the flags')
  session('acme/cli', daysAgo(1) + 2 * HOUR, 'Fix the cart', 'The sum skips holes.')
  session('other/cli', daysAgo(1) + HOUR, 'Fix the till')
  session('acme/cli', daysAgo(5), 'Fix the door')
  await importSessions()
  await openApp(node)
  const work = await section('What your agents did')
  await within(work).findByRole('link', { name: /Fix the cart.*The sum skips holes/ })
  expect(headings(work).slice(1)).toEqual(['Today 1 session', 'cli (acme)', 'Yesterday 2 sessions', 'cli (acme)', 'cli (other)'])
  await press('Show earlier days', work)
  await shows('Fix the door', work)
})

it('reaches yesterday behind a day with more sessions than a page holds', async () => {
  for (let n = 0; n < 32; n++) session('acme/cli', daysAgo(0), `Fix bug ${n}`)
  session('acme/cli', daysAgo(1), 'Fix the cart')
  await importSessions()
  await openApp(node)
  await shows('Fix the cart', await section('What your agents did'))
})

it('goes back to the last visit, and marks the sessions that arrived since', async () => {
  await session('acme/cli', daysAgo(1), 'Fix the cart').importInto(node)
  await node.call('visits.record', {})
  await session('acme/cli', daysAgo(3), 'Fix the till').importInto(node)
  await openApp(node)
  const work = within(await section('What your agents did'))
  await work.findByRole('link', { name: /Fix the till.*New/ })
  expect(work.getByRole('link', { name: /Fix the cart/ }).textContent).not.toContain('New')
})

it('shows a library of web chats by their last messages, with no empty section', async () => {
  await importChats(
    chat('Tea', 'How long does it steep?', daysAgo(2)),
    ...[3, 4, 5, 6, 370].map((days) => chat(`Walk ${days}`, 'Where?', daysAgo(days))),
  )
  await openApp(node)
  await shows('How long does it steep?', await section('Your latest chats'))
  await shows('Walk 370', await section('A year ago'))
  await loaded()
  expect(headings(document.querySelector('[data-home]') as HTMLElement)).toEqual([
    'Your latest chats',
    'A year ago',
    'Bring up to date',
  ])
})

it('shows a chat by its first question, and not by the hidden profile before it', async () => {
  const byUser = { author: { role: 'user' } }
  const profile = raw('p', { content_type: 'user_editable_context', user_profile: 'I am a baker.\n\nI live alone.' }, byUser)
  await importChats(conversation([profile, raw('m', { content_type: 'text', parts: ['How long does it steep?'] }, byUser)]))
  await openApp(node)
  await shows('How long does it steep?', await section('Your latest chats'))
})

it.each([
  [1, ['Your latest chats', 'What your agents did']],
  [9, ['What your agents did', 'Your latest chats']],
])('puts the newer first of a chat from %i days ago and a session from 5', async (days, order) => {
  await importChats(chat('Tea', 'How long?', daysAgo(days)))
  await session('acme/cli', daysAgo(5), 'Fix the cart').importInto(node)
  await openApp(node)
  await shows('Tea', await section('Your latest chats'))
  expect(headings(screen.getByRole('main')).filter((name) => order.includes(name))).toEqual(order)
})

it('counts a circle’s unread posts in the sidebar until the circle is opened', async () => {
  const bo = forTest(await socialNode({ handle: 'bo' }))
  await publish(bo, 'Tea?', { circles: [await circleOf(node, 'Tea', [bo])] })
  await openApp(node, '/people')
  const sidebar = within(await section('Sidebar'))
  await user.click(await sidebar.findByRole('link', { name: /^Tea.*1.*unread/ }))
  await sidebar.findByRole('link', { name: 'Tea' })
})

it('leads to the sessions that wait to be shared', async () => {
  const id = await session('acme/cli', Date.now() - HOUR, 'Fix the cart').importInto(node)
  const project = (await node.call('conversations.get', { conversation: id })).projectId ?? ''
  const { id: circle } = await node.call('circles.create', { name: 'Shop team' })
  await node.call('projects.update', { project, rule: 'offer', circle })
  await openApp(node)
  const offers = await section('Sessions to share')
  await shows('To Shop team', offers)
  expect(within(offers).getByRole('link', { name: 'Review' }).getAttribute('href')).toBe('/offers')
})

it('shows a friend’s unread reply without marking it as read', async () => {
  await importChats(chat('Tea', 'How long?', daysAgo(2)))
  const bo = forTest(await socialNode({ handle: 'bo' }))
  await bo.call('feed.reply', {
    id: await publish(node, 'Tea?', { circles: [await circleOf(node, 'Tea', [bo])] }),
    text: 'Try **three** minutes.',
  })
  await settled(bo, node)
  await openApp(node)
  await within(await section('From your friends')).findByRole('link', { name: /Try three minutes.*replied/ })
  await loaded()
  expect((await node.call('notifications.list', {})).items.find(({ kind }) => kind === 'reply')?.read).toBe(false)
})

it('lists a new project first, also when it holds only old conversations', async () => {
  await session('acme/cli', daysAgo(1), 'Fix the cart').importInto(node)
  const old = await importChats(chat('Tea', 'How long?', daysAgo(900)))
  const { id: project } = await node.call('projects.create', { name: 'Kitchen' })
  await node.call('projects.move', { conversations: [old], project })
  await openApp(node)
  expect(within(await section('Projects')).getAllByRole('link')[0]?.textContent).toBe('Kitchen 1')
})

it('draws the chart of an old project up to its last conversation', async () => {
  const id = await session('acme/cli', Date.UTC(2023, 4, 15), 'Fix the cart').importInto(node)
  await openApp(node, `/projects/${(await node.call('conversations.get', { conversation: id })).projectId}`)
  await screen.findByRole('img', { name: 'The year up to May 2023: 1 conversation. Active weeks: 1.' })
})

it('names the assistant in the reader, with its model as a tooltip', async () => {
  await openApp(node, `/c/${await session('acme/cli', daysAgo(1), 'Fix the cart').importInto(node)}`)
  expect((await screen.findByRole('heading', { name: 'Claude Code' })).title).toBe('mock')
})

it('says in the filter how many projects are not shown', async () => {
  for (let n = 0; n < 10; n++) session(`acme/app${n}`, daysAgo(1), `Fix bug ${n}`)
  await importSessions()
  await openApp(node)
  await press('Find in the list')
  await press(/^Filter/)
  await press('Show all 10', await screen.findByRole('dialog'))
  expect(screen.getAllByRole('checkbox', { name: /^app/ })).toHaveLength(10)
})

it('says both purposes on the welcome, and counts its steps', async () => {
  await openApp(forTest(await socialNode({ home: testFolder() })), '/welcome')
  for (const words of ['Find any conversation again', 'Share with friends', 'Step 1 of 2']) await shows(words)
  await press('Continue')
  await shows('Step 2 of 2')
  await screen.findByRole('link', { name: 'Import all your chats' })
})
