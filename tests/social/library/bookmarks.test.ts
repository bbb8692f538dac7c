/** Reading positions, visits, starred passages and the titles of sessions. */

import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { beforeEach, describe, expect, it } from 'vitest'
import { DAY } from '../../../node-core/contract/durations.ts'
import type { ConversationId, UnitId } from '../../../node-core/contract/ids.ts'
import { forTest } from '../../kit/cleanup.ts'
import { type FakeClock, fakeClock } from '../../kit/clock.ts'
import { backUp } from '../../kit/nodes/restores.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { claudeSession, importFile } from '../../kit/social/sessions.ts'

let node: SocialNode
let clock: FakeClock
let home: string
beforeEach(async () => {
  clock = fakeClock(Date.now())
  node = forTest(await socialNode({ handle: 'ada', clock }))
  home = mkdtempSync(join(tmpdir(), 'vivim-bookmarks-'))
  return () => rmSync(home, { recursive: true })
})

function sessionOf(...prompts: string[]) {
  const session = claudeSession(home)
  for (const [n, prompt] of prompts.entries()) session.turn(prompt, `Answer ${n}.`)
  return session
}
const unitAt = async (conversation: ConversationId, at: number) =>
  (await node.call('conversations.units', { conversation, at })).items[0]?.id as UnitId
const positionIn = async (conversation: ConversationId) => (await node.call('positions.get', { conversation })).position
const plan = 'Implement the following plan:\n\n# Plan: Cache the price list\n\n## Context\nIt is slow.'

describe('a reading position', () => {
  it('stays when the conversation is only opened again after a restart', async () => {
    const conversation = await sessionOf('Fix the cart', 'Add a test').importInto(node)
    await node.call('positions.set', { conversation, index: 2, above: 30 })
    await node.stop()
    await node.start()
    await node.call('positions.set', { conversation })
    expect(await positionIn(conversation)).toMatchObject({ index: 2, above: 30 })
  })

  it('follows its message into a branch that is no longer the active one', async () => {
    const session = sessionOf('Fix the cart', 'Add a test')
    const conversation = await session.importInto(node)
    const unit = await unitAt(conversation, 3)
    await node.call('positions.set', { conversation, index: 3 })
    session.undo()
    session.turn('Add two tests', 'Done.')
    await session.importInto(node)
    expect(await positionIn(conversation)).toMatchObject({ unit, leaf: unit.slice(0, -2) })
  })

  it('moves to the nearest place when its message is gone', async () => {
    const session = sessionOf('Fix the cart')
    const conversation = await session.importInto(node)
    const { imports: before } = await node.call('conversations.get', { conversation })
    session.turn('Add a test', 'Done.')
    await session.importInto(node)
    await node.call('positions.set', { conversation, index: 3, above: 30 })
    for (const id of (await node.call('conversations.get', { conversation })).imports)
      if (!before.includes(id)) await node.call('imports.undo', { import: id })
    expect(await positionIn(conversation)).toMatchObject({ index: 1, total: 2, above: 0 })
  })
})

it('lists as new only what has arrived since the last visit and is unread', async () => {
  const news = async () => (await node.call('visits.news', {})).items.map(({ title }) => title)
  await sessionOf('Known before').importInto(node)
  await node.call('visits.record', {})
  clock.advance(DAY)
  await sessionOf('Arrived since').importInto(node)
  await sessionOf('hi').importInto(node)
  await node.call('positions.set', { conversation: await sessionOf('Read already').importInto(node) })
  await node.call('visits.record', {})
  expect(await news()).toEqual(['Arrived since'])
  clock.advance(DAY)
  expect(await news()).toEqual([])
})

it('lists neither the stars nor the position of a deleted conversation', async () => {
  const conversation = await sessionOf('Fix the cart').importInto(node)
  await node.call('stars.add', { target: await unitAt(conversation, 1) })
  await node.call('positions.set', { conversation })
  const listed = async () => [...(await node.call('stars.list', {})).items, ...(await node.call('positions.list', {})).items]
  expect(await listed()).toMatchObject([{ text: 'Answer 0.' }, { title: 'Fix the cart' }])
  await node.call('conversations.delete', { conversation })
  expect(await listed()).toEqual([])
})

it('keeps a star in a backup', async () => {
  await node.call('stars.add', { target: await unitAt(await sessionOf('Fix the cart').importInto(node), 1) })
  await using backup = await backUp(node)
  await backup.restore()
  expect((await node.call('stars.list', {})).items).toMatchObject([{ text: 'Answer 0.' }])
})

it('brings stars back from an export, once', async () => {
  const conversation = await sessionOf('Fix the cart', 'Add a test').importInto(node)
  await node.call('stars.add', { target: await unitAt(conversation, 1), rest: [await unitAt(conversation, 2)] })
  clock.advance(DAY)
  const { items } = await node.call('conversations.units', { conversation, at: 3, limit: 1 })
  for (const { message } of items) await node.call('stars.add', { target: message })
  const starsOf = async (one: SocialNode) => (await one.call('stars.list', {})).items.map(({ text, time }) => ({ text, time }))
  const path = join(home, 'export.zip')
  writeFileSync(path, await buffer((await node.client().download('export.get', {})).bytes))
  const other = forTest(await socialNode())
  for (const _ of [1, 2]) await importFile(other, path)
  expect(await starsOf(other)).toEqual(await starsOf(node))
  expect(await starsOf(other)).toMatchObject([{ text: 'Answer 1.' }, { text: 'Answer 0.\n\nAdd a test' }])
})

it('lists a starred message by what follows its tool calls', async () => {
  const content = [
    { type: 'text', text: 'Let me look.' },
    { type: 'tool_use', id: 'call', name: 'Bash', input: {} },
    { type: 'text', text: 'The cookie had expired.' },
  ]
  const path = join(home, 'chat.json')
  writeFileSync(
    path,
    JSON.stringify({
      messages: [
        { role: 'user', content: 'Why?' },
        { role: 'assistant', content },
      ],
    }),
  )
  const { items } = await node.call('conversations.units', { conversation: await importFile(node, path), at: 1, limit: 1 })
  for (const { message } of items) await node.call('stars.add', { target: message })
  expect((await node.call('stars.list', {})).items).toMatchObject([{ text: 'The cookie had expired.' }])
})

it('names a saved page after its prompt when its title is the site’s name', async () => {
  const path = join(home, 'saved.html')
  const turns = '<user-query>Plan a day in Porto</user-query><message-content>Start at the river.</message-content>'
  writeFileSync(path, `<!doctype html><html><head><title>\u200eGoogle Gemini</title></head><body>${turns}</body></html>`)
  const conversation = await importFile(node, path)
  expect(await node.call('conversations.get', { conversation })).toMatchObject({ title: 'Plan a day in Porto' })
})

describe('a session’s title', () => {
  it('is the plan’s heading, or the first prompt with substance', async () => {
    await sessionOf(plan).importInto(node)
    await sessionOf('ls', 'Why is the cart empty?').importInto(node)
    await sessionOf('hello', 'ls -la').importInto(node)
    const { items } = await node.call('conversations.list', {})
    expect(items.map(({ title, minor }) => [title, minor]).sort()).toEqual([
      ['Cache the price list', undefined],
      ['Why is the cart empty?', undefined],
      ['hello', true],
    ])
  })

  function storedAs(title: string, prompt: string) {
    const session = sessionOf(prompt)
    appendFileSync(session.path, `${JSON.stringify({ type: 'custom-title', customTitle: title, sessionId: session.id })}\n`)
    return session.importInto(node)
  }

  it.each(['❯ ', '**Summary:** ', '**Summary:**\n'])('leaves out a leading %j', async (leadIn) => {
    const prompt = `${leadIn}The cart is empty`
    await sessionOf(prompt).importInto(node)
    await storedAs(prompt.replace(/\n.*/, ''), prompt)
    const { items } = await node.call('conversations.list', {})
    expect(items.map(({ title }) => title)).toEqual(['The cart is empty', 'The cart is empty'])
  })

  it('is searched as it is shown', async () => {
    const found = async (q: string, filters = {}) =>
      (await node.call('search.find', { q, kind: ['title'], ...filters })).items.map(({ snippet }) => snippet.text)
    const conversation = await storedAs('Implement the following plan:', plan)
    expect(await found('following')).toEqual([])
    expect(await found('cache pri')).toEqual(['Cache the price list'])
    expect(await found('cache', { starred: true })).toEqual([])
    await node.call('conversations.edit', { conversation, title: 'Faster shop' })
    expect([await found('cache'), await found('shop')]).toEqual([[], ['Faster shop']])
  })

  it('replaces a stored title that says nothing, unless the user set it', async () => {
    const title = 'Implement the following plan:'
    const conversation = await storedAs(title, plan)
    expect((await node.call('conversations.list', {})).items).toMatchObject([{ title: 'Cache the price list' }])
    expect(await node.call('conversations.edit', { conversation, title })).toMatchObject({ title })
  })

  it('comes only from what a partial share includes', async () => {
    const conversation = await sessionOf(plan, 'Now add a test').importInto(node)
    const titleOf = async (...items: (UnitId | ConversationId)[]) =>
      (await node.call('shares.create', { items, draft: true })).title
    const last = (await node.call('conversations.units', { conversation })).items.slice(-2).map(({ id }) => id)
    expect(await titleOf(conversation)).toBe('Cache the price list')
    expect(await titleOf(...last)).toBe('Now add a test')
    expect(await titleOf(...last.slice(1))).toBeNull()
    await node.call('conversations.edit', { conversation, title: 'Prices' })
    expect(await titleOf(...last)).toBe('Prices')
  })
})
