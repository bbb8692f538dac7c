/** Corrections of shared text, and parts that are added to a post. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { updateLines } from '../../../node-core/bin/cli/sharing/update.ts'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import { isUpToDate } from '../../../node-core/contract/api/social/share-updates.ts'
import { MAX_PARTS } from '../../../node-core/contract/api/social/shares.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { answerOf } from '../../kit/nodes/token-calls.ts'
import { circleOf, follow } from '../../kit/social/feed.ts'
import { claudeSession } from '../../kit/social/sessions.ts'
import { importTurns } from '../../kit/social/turns.ts'

const [ada, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
let circle = ''
beforeAll(async () => {
  await follow(bo, ada)
  circle = await circleOf(ada, 'Study', [bo])
})
afterAll(async () => {
  await Promise.all([ada.close(), bo.close()])
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

type Choices = Omit<InputOf<'shares.preview-update'>, 'share'>
const tides = ['Why are there tides?', 'The moon pulls the sea.\n\nThere is one tide a day.']
const rain = ['Why does it rain?', 'Clouds cool down.']

const share = async (source: InputOf<'shares.create'>) =>
  (await ada.call('shares.create', { policy: { circles: [circle] }, ...source })).id
const edit = (unit: string | undefined, text: string) => ada.call('units.edit', { unit: unit as never, text })
const preview = (id: string, choices: Choices = {}) =>
  ada.call('shares.preview-update', { share: id, nameModel: 'skip', ...choices })
async function read(post: string) {
  await settled(ada, bo)
  const { units } = await bo.call('posts.open', { post })
  return units.map(({ text }) => text.trim())
}
async function send(id: string, choices: Choices = {}) {
  await ada.call('shares.update', { share: id, ...choices, digest: (await preview(id, choices)).digest, replace: true })
  return await read(id)
}
/** A chat that can be imported again with more messages. */
async function growing(turns: string[]) {
  const key = { id: crypto.randomUUID() }
  return { ...(await importTurns(ada, turns, key)), grow: (...more: string[]) => importTurns(ada, [...turns, ...more], key) }
}
async function twoAnswers(more: InputOf<'shares.create'> = {}) {
  const [first, second] = [await importTurns(ada, tides), await importTurns(ada, rain)]
  const items = [...first.messages.slice(1), ...second.messages.slice(1)]
  return { first, second, id: await share({ items, ...more }) }
}

describe('a correction', () => {
  it('reaches the readers of a post from several chats', async () => {
    const { id, first } = await twoAnswers()
    expect(isUpToDate(await preview(id))).toBe(true)
    const version = await ada.call('shares.source-version', { share: id })
    await edit(first.units[2], 'There are two tides a day.')
    expect(await ada.call('shares.source-version', { share: id })).not.toEqual(version)
    const shown = await preview(id)
    expect(shown).toMatchObject({ turns: 0, corrections: [{ removed: 0, added: 0 }], reasons: ['changed'] })
    expect(updateLines(shown).join('\n')).toContain('- There is one tide a day.\n+ There are two tides a day.')
    expect(await send(id)).toEqual(['The moon pulls the sea.', 'There are two tides a day.', 'Clouds cool down.'])
    expect(isUpToDate(await preview(id))).toBe(true)
  })

  it('keeps the passages of replies, except those to the corrected paragraph', async () => {
    const { id, first } = await twoAnswers()
    await settled(ada, bo)
    for (const quote of ['moon pulls', 'one tide', 'Clouds cool']) await bo.call('feed.reply', { id, text: quote, quote })
    await settled(bo, ada)
    await edit(first.units[2], 'There are two tides a day.')
    await send(id)
    for (const node of [ada, bo]) {
      const { replies } = await node.call('feed.thread', { id })
      expect(Object.fromEntries(replies.map(({ text, passage }) => [text, passage?.text]))).toEqual({
        'moon pulls': 'moon pulls',
        'one tide': undefined,
        'Clouds cool': 'Clouds cool',
      })
    }
  })

  it('is refused if the text was edited again after the preview', async () => {
    const { id, first, second } = await twoAnswers()
    await edit(first.units[2], 'There are two tides a day.')
    const { digest } = await preview(id)
    await edit(second.units[1], 'Not for the group.')
    await expect(ada.call('shares.update', { share: id, digest, replace: true })).rejects.toMatchObject({ code: 'conflict' })
    expect(await read(id)).toContain('Clouds cool down.')
  })

  it('is offered when a shared edit is undone', async () => {
    const chat = await importTurns(ada, rain)
    const note = await edit(chat.units[1], 'Clouds warm up.')
    const id = await share({ items: [chat.id] })
    await ada.call('notes.delete', { note: note.id })
    expect((await preview(id)).corrections).toHaveLength(1)
  })

  it.each(['whole', 'picked', 'several'])('of a %s share can leave new messages for later', async (kind) => {
    const [chat, other] = [await growing(rain), await importTurns(ada, tides)]
    const id = await share({ items: kind === 'picked' ? chat.messages : kind === 'whole' ? [chat.id] : [chat.id, other.id] })
    await chat.grow('And snow?', 'It freezes.')
    await edit(chat.units[1], 'Vapour condenses.')
    const corrected = await send(id, { newMessages: false })
    expect([corrected[1], corrected.includes('And snow?')]).toEqual(['Vapour condenses.', false])
    expect(await preview(id)).toMatchObject({ messages: 2, removed: [] })
    await ada.call('shares.edit', { share: id, comment: 'Read this' })
    expect(await read(id)).toEqual(corrected)
    expect((await send(id)).slice(1, 4)).toEqual(['Vapour condenses.', 'And snow?', 'It freezes.'])
  })

  it('waits for the author of a share that follows automatically, even if it only appends', async () => {
    const chat = await importTurns(ada, rain)
    const id = await share({ items: [chat.id] })
    await ada.call('shares.follow', { share: id, automatic: true })
    await ada.node.idle()
    await edit(chat.units[1], 'Clouds cool down. Note to self: check this.')
    await expect
      .poll(async () => (await ada.call('shares.following', {})).items[0]?.waiting?.reasons, { timeout: 15_000 })
      .toEqual(['changed'])
    expect(await read(id)).toEqual(rain)
    await ada.call('shares.unfollow', { share: id })
  })

  it('says that consent is asked again', async () => {
    const { id, first } = await twoAnswers({ stakeholders: [bo.did] })
    await edit(first.units[2], 'There are two tides a day.')
    expect(await preview(id)).toMatchObject({ reasons: ['changed', 'consent'], stakeholders: [{ person: { id: bo.did } }] })
  })
})

describe('a hidden word', () => {
  async function hiddenByList(text: string) {
    const chat = await importTurns(ada, ['Who knows?', text])
    await ada.call('shares.set-words', { words: ['Zorblatt'] })
    const id = await share({ items: [chat.id] })
    await ada.call('shares.set-words', { words: [] })
    return { id, unit: chat.units[1] }
  }

  it('stays hidden in a rewritten paragraph after it has left the list of words', async () => {
    const { id, unit } = await hiddenByList('Ask Zorblatt about it today.')
    await edit(unit, 'Tomorrow is when Zorblatt has time.')
    expect((await send(id))[1]).toBe('Tomorrow is when [redacted] has time.')
  })

  it('does not hide the words that the author wrote in its place', async () => {
    const { id, unit } = await hiddenByList('Ask Zorblatt about it today.')
    await edit(unit, 'Ask someone about it today.')
    expect((await send(id))[1]).toBe('Ask someone about it today.')
  })

  it('stays hidden in an added part', async () => {
    const { id } = await hiddenByList('Ask Zorblatt about it today.')
    const other = await importTurns(ada, ['Who else?', 'Only Zorblatt knows.'])
    expect((await send(id, { add: [{ items: [other.id], text: 'More on Zorblatt' }] })).join()).not.toContain('Zorblatt')
  })

  it('is previewed in the comment when the update shows it there too', async () => {
    const chat = await growing(rain)
    const id = await share({ items: [chat.id], comment: 'For Acme', redact: ['Acme'] })
    await chat.grow('Who asks?', 'Acme does.')
    const keep = (await preview(id)).marked?.flatMap(({ marks }) => marks.flatMap((mark) => (mark.hidden ? mark.id : [])))
    expect((await preview(id, { keep })).content.comment).toBe('For Acme')
  })
})

it('previews a file that takes the place of a shared one', async () => {
  const session = claudeSession(testFolder())
  const sendFile = (text: string) =>
    session.turn(
      [{ type: 'document', source: { type: 'base64', media_type: 'application/pdf', data: btoa(`%PDF-1.4 ${text}`) } }],
      'Read.',
    )
  session.turn('Hello', 'Hello.')
  sendFile('agenda')
  const id = await share({ items: [await session.importInto(ada)] })
  session.undo()
  sendFile('salary')
  await session.importInto(ada)
  expect(await preview(id)).toMatchObject({ files: [{ attachment: 0 }], reasons: ['file', 'changed'] })
})

describe('an added part', () => {
  it('follows the earlier text, which becomes the first part', async () => {
    const [chat, other] = [await growing(rain), await importTurns(ada, tides)]
    const id = await share({ items: [chat.id] })
    await chat.grow('And snow?', 'It freezes.')
    const add = [{ items: other.units.slice(1, 2), text: 'Tides' }]
    expect(await send(id, { add })).toEqual(['## 1. A question', ...rain, '## 2. Tides', 'The moon pulls the sea.'])
    expect((await bo.call('posts.open', { post: id })).title).toBe('A question')
    await expect(preview(id, { add })).rejects.toMatchObject({ code: 'bad-request' })
  })

  it('keeps the messages that updates have added to picked ones', async () => {
    const [chat, other] = [await growing(rain), await importTurns(ada, tides)]
    const id = await share({ items: chat.messages.slice(1), title: '' })
    await chat.grow('And snow?', 'It freezes.')
    await send(id)
    await chat.grow('And snow?', 'It freezes.', 'Unsent', 'Still unsent')
    expect(await send(id, { add: [{ items: other.units.slice(1, 2), text: '' }] })).toEqual([
      ...['## 1.', 'Clouds cool down.', 'And snow?', 'It freezes.'],
      ...['## 2.', 'The moon pulls the sea.'],
    ])
  })

  it('is refused beyond the limit of parts', async () => {
    const chat = await importTurns(ada, tides)
    const headings = Array.from({ length: MAX_PARTS }, () => ({ items: chat.units.slice(0, 1), text: '' }))
    const id = await share({ items: chat.units.slice(0, 1), headings })
    await expect(preview(id, { add: [{ items: chat.units.slice(1), text: '' }] })).rejects.toMatchObject({ code: 'too-large' })
  })

  it('is refused from a private chat', async () => {
    const [{ id }, other] = [await twoAnswers(), await importTurns(ada, rain)]
    await ada.call('projects.set-private', { conversations: [other.id], private: true })
    const adding = ada.call('shares.update', { share: id, add: [{ items: [other.id], text: '' }] })
    await expect(adding).rejects.toMatchObject({ code: 'private-conversation' })
  })
})

describe.each([
  ['deleted', 'not-found', (conversation: never) => ada.call('conversations.delete', { conversation })],
  [
    'made private',
    'private-conversation',
    (conversation: never) => ada.call('projects.set-private', { conversations: [conversation], private: true }),
  ],
])('a post of which one chat is %s', (_, code, close) => {
  let post: Awaited<ReturnType<typeof twoAnswers>>
  let before: string[]
  beforeEach(async () => {
    post = await twoAnswers()
    before = await read(post.id)
    await preview(post.id)
    expect((await answerOf(ada, 'shares.get', { share: post.id })).text).toContain('moon')
    await close(post.second.id as never)
  })

  it('stays with its readers', async () => {
    expect(await read(post.id)).toEqual(before)
  })

  it('is closed to tokens', async () => {
    for (const method of ['shares.get', 'shares.preview-update', 'shares.source-version'])
      expect(await answerOf(ada, method, { share: post.id })).toMatchObject({ code: 'not-found' })
    expect(await answerOf(ada, 'posts.open', { post: post.id })).toMatchObject({ code: 'not-found' })
  })

  it('refuses a correction, an added part and a new selection', async () => {
    const { id, first } = post
    await expect(preview(id)).rejects.toMatchObject({ code })
    await edit(first.units[2], 'There are two tides a day.')
    await expect(ada.call('shares.source-version', { share: id })).rejects.toMatchObject({ code })
    await expect(ada.call('shares.update', { share: id, replace: true })).rejects.toMatchObject({ code })
    const add = [{ items: first.messages.slice(0, 1), text: '' }]
    await expect(ada.call('shares.update', { share: id, add, replace: true })).rejects.toMatchObject({ code })
    await expect(ada.call('shares.edit', { share: id, items: [first.id] })).rejects.toMatchObject({ code })
    expect(await read(id)).toEqual(before)
  })

  it.each([{ link: true }, { permissions: { reshare: true } }])('refuses the wider policy %j', async (policy) => {
    const stored = (await ada.call('shares.get', { share: post.id })).policy
    await expect(ada.call('shares.edit', { share: post.id, policy })).rejects.toMatchObject({ code })
    expect((await ada.call('shares.get', { share: post.id })).policy).toEqual(stored)
  })

  it('accepts a narrower policy', async () => {
    const { policy } = await ada.call('shares.edit', { share: post.id, policy: { permissions: { comment: false } } })
    expect(policy.permissions.comment).toBe(false)
  })

  it('lets the author hide more text without sending other changes', async () => {
    await edit(post.first.units[2], 'There are two tides a day.')
    await ada.call('shares.edit', { share: post.id, redact: ['Clouds'] })
    expect(await read(post.id)).toEqual([...before.slice(0, 2), '[redacted] cool down.'])
  })
})

describe('a title or heading', () => {
  const turns = [
    'Is the flat at Orchard Lane damp?',
    'Look behind the wardrobe.',
    'What else helps against mould?',
    'Open a window.',
  ]
  const corrected = 'Is my old flat very damp?'
  async function shown(post: string) {
    await settled(ada, bo)
    const own = await ada.call('shares.get', { share: post })
    return JSON.stringify([await bo.call('posts.open', { post }), (await bo.call('feed.thread', { id: post })).post, own])
  }

  it.each([turns[0], 'Damp at Orchard Lane'])('follows a corrected question, if it was “%s”', async (title) => {
    const chat = await importTurns(ada, turns, { title })
    const [{ heading: text, from }] = (await ada.call('shares.describe-parts', { items: [chat.id] })).items
    const id = await share({ items: [chat.id], headings: [{ items: [chat.id], text, from }] })
    await edit(chat.units[0], corrected)
    const update = await preview(id)
    expect(update).toMatchObject({
      title: { before: title, after: corrected },
      turns: 0,
      corrections: [{}, { unit: chat.units[0] }],
    })
    expect(updateLines(update)).toContain('Changes the title:')
    expect(await send(id)).toEqual([`## 1. ${corrected}`, corrected, ...turns.slice(1)])
    expect(await shown(id)).not.toContain('Orchard')
    expect(isUpToDate(await preview(id))).toBe(true)
  })

  it('goes with the first question after a part was added', async () => {
    const [chat, other] = [await importTurns(ada, turns, { title: turns[0] }), await importTurns(ada, rain)]
    const id = await share({ items: [chat.id] })
    await send(id, { add: [{ items: [other.id], text: 'Rain' }] })
    expect((await bo.call('posts.open', { post: id })).title).toBe(turns[0])
    await ada.call('shares.edit', { share: id, omit: [chat.messages[0]] })
    expect(await shown(id)).not.toContain('Orchard')
  })

  it('stays as the user typed it', async () => {
    const chat = await importTurns(ada, turns)
    const id = await share({ items: [chat.id], title: 'Orchard Lane', headings: [{ items: [chat.id], text: 'Orchard' }] })
    await edit(chat.units[0], corrected)
    expect((await send(id))[0]).toBe('## 1. Orchard')
    expect((await bo.call('posts.open', { post: id })).title).toBe('Orchard Lane')
  })
})
