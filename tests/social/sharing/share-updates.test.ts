/** Shares that keep up with their conversations, and replies to passages of them. */
import { appendFileSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { textOf } from '../../../node-core/contract/social/post.ts'
import { replyStatement, threadRequest } from '../../../node-core/social/feed/messages.ts'
import { image } from '../../compat/scenario.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, noticesAbout } from '../../kit/social/feed.ts'
import { mailboxesFor } from '../../kit/social/mailboxes.ts'
import { claudeSession } from '../../kit/social/sessions.ts'

const home = mkdtempSync(join(tmpdir(), 'vivim-home-'))
let skipped = 0
const clock = { now: () => Date.now() + skipped, monotonic: () => performance.now() }
const [ada, bo] = await Promise.all([socialNode({ handle: 'ada', home, clock }), socialNode({ handle: 'bo', home, clock })])
const requests: string[] = []
ada.onStart(({ delivery }) => delivery.extend({ filter: ({ type }) => requests.push(type) > 0 }))
let circle = ''
beforeAll(async () => {
  await follow(bo, ada)
  circle = await circleOf(ada, 'Team', [bo])
})
afterAll(async () => {
  await Promise.all([ada.close(), bo.close()])
  rmSync(home, { recursive: true })
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

const KEY = ['ghp', 'a1B2c3D4e5F6g7H8i9J0k1L2m3N4o5P6q7R8'].join('_')
const LONG = 'The tide rises and falls. '.repeat(6000)
const read = async (node: SocialNode, post: string) => textOf(await node.call('posts.open', { post }))
const itemOf = async (node: SocialNode, id: string) => (await node.call('feed.thread', { id })).post
const followingOf = async (share: string) => (await ada.call('shares.following', {})).items.find(({ id }) => id === share)
const slowly = { timeout: 15_000 }
/** Following starts with a read. A turn that is written during it is read twice, and the second read may find the file removed. */
const firstRead = () => ada.node.idle()

async function shared(first: string, more: object = {}, author = ada) {
  const session = claudeSession(home)
  session.turn('Why are there tides?', first)
  const conversation = await session.importInto(author)
  const { id } = await author.call('shares.create', { items: [conversation], policy: { circles: [circle] }, ...more })
  await settled(author)
  async function add(...turn: Parameters<typeof session.turn>) {
    session.turn(...turn)
    await author.call('shares.update', { share: id, refresh: true })
  }
  return { id, session, conversation, add }
}

const compared = (share: string) => ada.call('shares.preview-update', { share, nameModel: 'skip' })

it('answers for an unchanged conversation as a whole comparison does, with fewer reads', async () => {
  const { id } = await shared(`The key is ${KEY}.`)
  await settled(ada, bo)
  const { reader } = ada.context
  const reads = [vi.spyOn(reader, 'get'), vi.spyOn(reader, 'all')]
  const count = (): number => reads.reduce((sum, { mock }) => sum + mock.calls.length, 0)
  const quick = await compared(id)
  const quickReads = count()
  const whole = await ada.call('shares.preview-update', { share: id, nameModel: 'skip', keep: [] })
  expect(quickReads).toBeLessThan(count() - quickReads)
  for (const spy of reads) spy.mockRestore()
  expect(quick).toEqual(whole)
})

it('compares the text again after a new turn', async () => {
  const { id, session } = await shared('The moon.')
  session.turn('Only the moon?', 'The sun too.')
  await session.importInto(ada)
  expect([await compared(id), await compared(id)]).toMatchObject([{ turns: 1 }, { turns: 1 }])
})

it('compares the text again after a new word to hide', async () => {
  const { id } = await shared('Ask Zorblatt.')
  await ada.call('shares.set-words', { words: ['Zorblatt'] })
  expect(await compared(id)).toMatchObject({ removed: [{ text: 'Ask Zorblatt.' }] })
  await ada.call('shares.set-words', { words: [] })
})

it('adds turns to the same post, keeps its replies, likes and redactions, and sends only what is new', async () => {
  const { id, session } = await shared(`Acme asked. ${LONG}`, { redact: ['Acme'] })
  await bo.call('feed.reply', { id, text: 'Good' })
  await bo.call('feed.like', { id })
  await settled(bo, ada)
  await bo.call('notifications.read', {})
  const posts = await feedIds(bo)
  session.turn('And twice a day?', 'Acme says yes.')
  session.turn('Everywhere?', 'Not quite.')

  const preview = await ada.call('shares.preview-update', { share: id, refresh: true })
  expect(preview).toMatchObject({ turns: 2, removed: [], reasons: [], redactions: [] })
  expect(textOf(preview.content)).toBe('And twice a day?\n\n[redacted] says yes.\n\nEverywhere?\n\nNot quite.')
  requests.length = 0
  expect(await ada.call('shares.update', { share: id, digest: preview.digest })).toMatchObject({ id, turns: 3 })
  await settled(ada, bo)

  expect(await read(bo, id)).toBe(await read(ada, id))
  expect(await read(bo, id)).toMatch(/Not quite\.$/)
  expect(requests.filter((type) => type === 'post.piece')).toEqual([])
  expect(await feedIds(bo)).toEqual(posts)
  expect(await itemOf(bo, id)).toMatchObject({ replies: 1, likes: 1, unread: { turns: 2, unit: 2 } })
  expect(await noticesAbout(bo, id)).toEqual(['share'])
  expect((await bo.call('notifications.list', {})).items.filter((one) => !one.read)).toEqual([])
  await bo.call('feed.mark-read', { id })
  expect((await itemOf(bo, id)).unread).toBeUndefined()
})

it('offers an undone turn for removal, and removes it only when that is confirmed', async () => {
  const { id, session, add } = await shared('The moon.')
  await add('Is it cheese?', 'Certainly.')
  session.undo()
  await expect(add('Is it rock?', 'Yes.')).rejects.toMatchObject({ code: 'conflict' })
  expect(await ada.call('shares.preview-update', { share: id })).toMatchObject({
    turns: 1,
    removedTurns: 1,
    reasons: ['changed'],
  })
  await ada.call('shares.update', { share: id, replace: true })
  await settled(ada, bo)
  expect(await read(bo, id)).toMatch(/The moon\.\n\nIs it rock\?\n\nYes\.$/)
})

async function titled(title: string, prompt: string, answer: string) {
  const session = claudeSession(home)
  session.turn(prompt, answer)
  const conversation = await session.importInto(ada)
  await ada.call('conversations.edit', { conversation, title })
  const { id } = await ada.call('shares.create', { items: [conversation], hidePersonal: true, policy: { circles: [circle] } })
  async function add(...turn: Parameters<typeof session.turn>) {
    session.turn(...turn)
    await ada.call('shares.update', { share: id, refresh: true })
    return await ada.call('posts.open', { post: id })
  }
  return { conversation, add }
}

it('keeps the number of a stand-in that the title has too', async () => {
  const { add } = await titled('I was diagnosed with diabetes', 'I was diagnosed with diabetes', 'I am sorry.')
  await add('Is diabetes common?', 'Yes.')
  const { title, units } = await add('I also have asthma', 'That is common too.')
  expect([title, ...units.filter(({ role }) => role === 'user').map(({ text }) => text)]).toEqual([
    'I was diagnosed with [redacted health detail 1]',
    'I was diagnosed with [redacted health detail 1]',
    'Is [redacted health detail 1] common?',
    'I also have [redacted health detail 2]',
  ])
})

it('hides a word in an old turn without asking when a new turn gives it away', async () => {
  const { add } = await titled('Questions', 'What is asthma?', 'A disease.')
  const text = textOf(await add('I was diagnosed with asthma', 'I am sorry.'))
  expect([text.includes('asthma'), text.includes('I am sorry.')]).toEqual([false, true])
})

it('keeps a password hidden in an old turn after the turn that gave it away is undone', async () => {
  const session = claudeSession(home)
  session.turn('It printed Plum-Tart62 once', 'Show me.')
  session.turn('DB_PASSWORD=Plum-Tart62', 'That is a password.')
  const { id } = await ada.call('shares.create', { items: [await session.importInto(ada)], policy: { circles: [circle] } })
  expect(await read(ada, id)).not.toContain('Plum')
  session.undo()
  for (const prompt of ['Never mind', 'One more thing']) {
    session.turn(prompt, 'Fine.')
    await ada.call('shares.update', { share: id, refresh: true, replace: true })
    expect(await read(ada, id)).toMatch(new RegExp(`It printed \\[redacted secret\\] once.*${prompt}`, 's'))
  }
})

it('hides a detail in new turns when only the title introduced it', async () => {
  const { add } = await titled('I have asthma', 'Hello', 'Hello.')
  expect(textOf(await add('What is asthma?', 'A disease.'))).not.toContain('asthma')
})

it('keeps the shared title when the conversation is renamed', async () => {
  const { add, conversation } = await titled('Tides', 'Hello', 'Hello.')
  await ada.call('conversations.edit', { conversation, title: 'Private plans' })
  expect((await add('More', 'Yes.')).title).toBe('Tides')
})

it('keeps a word hidden in the title after it has left the list of words to hide', async () => {
  await ada.call('shares.set-words', { words: ['tides'] })
  const { add } = await titled('About tides', 'Hello', 'Hello.')
  await ada.call('shares.set-words', { words: [] })
  expect((await add('More', 'Yes.')).title).toBe('About [redacted]')
})

it('asks for consent again before new turns reach anyone', async () => {
  const { id, add } = await shared('The moon.', { stakeholders: [bo.did] })
  await bo.call('consents.answer', { share: id, answer: 'granted' })
  await settled(bo, ada)
  await add('Only the moon?', 'The sun too.')
  expect(await ada.call('shares.get', { share: id })).toMatchObject({ state: 'pending', stakeholders: [{ answer: null }] })
})

it('sends a followed session automatically, pauses on a key, a file and an undone turn, and stops when it shrinks', async () => {
  const { id, session } = await shared('The moon.')
  expect(await ada.call('shares.follow', { share: id, automatic: true })).toMatchObject({ onDisk: true })
  await firstRead()
  session.turn('Second', 'Two.')
  await expect.poll(() => read(bo, id), slowly).toContain('Two.')

  session.turn(`Use ${KEY}`, 'Three.')
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ waiting: { turns: 1, reasons: ['redaction'] } })
  expect(await read(ada, id)).not.toContain('Three.')
  await ada.call('shares.update', { share: id })
  session.turn('Fourth', 'Four.')
  await expect.poll(() => read(bo, id), slowly).toContain('Four.')
  expect(await read(bo, id)).not.toContain(KEY)

  session.undo()
  session.turn([{ type: 'image', source: { type: 'base64', media_type: 'image/png', data: image.toString('base64') } }], 'Five.')
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ waiting: { reasons: ['file', 'changed'] } })
  truncateSync(session.path, 10)
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ ended: 'shrank' })
  expect(await read(bo, id)).toMatch(/Four\.$/)
})

it('sends a followed session without its tools’ pictures and its program’s notices, and does not pause for them', async () => {
  const { id, session } = await shared('The moon.')
  await ada.call('shares.follow', { share: id, automatic: true })
  await firstRead()
  const picture = { type: 'image', source: { type: 'base64', media_type: 'image/png', data: image.toString('base64') } }
  session.turn('Look', 'Seen.', { name: 'Read', input: {}, result: [picture] })
  session.notice('Your limit resets at 3pm (Europe/Oslo)')
  session.turn('Again', 'Three.')
  await expect.poll(() => read(bo, id), slowly).toContain('Three.')
  expect(await read(bo, id)).toMatch(/The moon\.\n\nLook\n\nSeen\.\n\nAgain\n\nThree\.$/)
  expect((await bo.call('posts.open', { post: id })).attachments).toEqual([])
  await ada.call('shares.unfollow', { share: id })
})

it('pauses a following share that holds a part which is now private, and sends it without that part once confirmed', async () => {
  const { id, session, add } = await shared('The moon.')
  await add('Second', 'Your limit resets at 3pm (Europe/Oslo)')
  // The file now says that the program wrote that answer.
  writeFileSync(session.path, readFileSync(session.path, 'utf8').replace(/(?<=Oslo.*)"mock"/, '"<synthetic>"'))
  session.turn('Third', 'Three.')
  await ada.call('shares.follow', { share: id, automatic: true })
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ waiting: { reasons: ['changed'] } })
  expect(await read(ada, id)).not.toContain('Three.')
  await ada.call('shares.update', { share: id, replace: true })
  await settled(ada, bo)
  expect(await read(bo, id)).toMatch(/Second\n\nThird\n\nThree\.$/)
  await ada.call('shares.unfollow', { share: id })
})

it('lets each addition wait by default, never sends one to a link, and stops when the session is gone', async () => {
  const { id, session } = await shared('The moon.')
  await ada.call('shares.follow', { share: id })
  session.turn('Second', 'Two.')
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ waiting: { turns: 1, reasons: [] } })
  const digest = (await followingOf(id))?.waiting?.digest
  expect(digest).toBe((await ada.call('shares.preview-update', { share: id })).digest)
  await ada.call('shares.update', { share: id, digest })
  await ada.call('shares.follow', { share: id, automatic: true })
  await ada.call('shares.edit', { share: id, policy: { link: true } })
  await expect(ada.call('shares.follow', { share: id, automatic: true })).rejects.toMatchObject({ code: 'conflict' })
  await firstRead()
  session.turn('Third', 'Three.')
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ waiting: { reasons: ['audience'] } })
  expect(await read(ada, id)).toMatch(/Two\.$/)
  rmSync(session.path)
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ ended: 'gone' })
})

it('pauses on records that the importer did not understand, until the user has seen that', async () => {
  const { id, session } = await shared('The moon.')
  await ada.call('shares.follow', { share: id, automatic: true })
  appendFileSync(
    session.path,
    `${JSON.stringify({ type: 'novel', message: { content: 'A whole turn in a new format, with many words.' } })}\n`,
  )
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ waiting: { turns: 0, reasons: ['not-understood'] } })
  expect(await ada.call('shares.preview-update', { share: id })).toMatchObject({ notUnderstood: [{ records: 1 }] })
  await ada.call('shares.update', { share: id })
  session.turn('Second', 'Two.')
  await expect.poll(() => read(bo, id), slowly).toContain('Two.')
  await ada.call('shares.unfollow', { share: id })
})

it('adds only later turns to picked messages, and lists one import for all reads of the session', async () => {
  const session = claudeSession(home)
  session.turn('Picked', 'One.')
  session.turn('Private', 'Two.')
  const conversation = await session.importInto(ada)
  const items = (await ada.call('conversations.units', { conversation })).items.slice(0, 2).map(({ message }) => message)
  const { id } = await ada.call('shares.create', { items, title: '', policy: { circles: [circle] } })
  for (const prompt of ['Third', 'Fourth']) {
    session.turn(prompt, 'Yes.')
    await ada.call('shares.update', { share: id, refresh: true })
  }
  await ada.call('shares.edit', { share: id, redact: ['Third'] })
  await settled(ada, bo)
  expect((await read(bo, id)).split('\n\n')).toEqual(['Picked', 'One.', '[redacted]', 'Yes.', 'Fourth', 'Yes.'])
  const imports = (await ada.call('imports.list', {})).items.filter(({ name }) => name === basename(session.path))
  expect(imports.map(({ watched }) => watched)).toEqual([true, undefined])
})

it('keeps a share whole at its size limit, and ends the following', async () => {
  const { id, session } = await shared('The moon.')
  await ada.call('shares.follow', { share: id, automatic: true })
  session.turn('Count', 'One.\n\n'.repeat(5001))
  await expect.poll(() => followingOf(id), slowly).toMatchObject({ ended: 'full' })
  await expect(ada.call('shares.update', { share: id })).rejects.toMatchObject({ code: 'too-large' })
  expect(await read(bo, id)).toMatch(/The moon\.$/)
})

it('keeps a quotation through updates, drops it once its passage is redacted, and refuses one that is not in the post', async () => {
  const { id, add } = await shared('Ask **Marta** about it.\n\nSee [the tables](https://example.org/t).', { include: ['tools'] })
  const input = { file_path: '/work/tide.ts', old_string: 'const hours = 12\n', new_string: 'const hours = 12.42\n' }
  await add('Fix it', 'Fixed.', { name: 'Edit', input, result: 'ok' })
  await settled(ada, bo)
  await expect(bo.call('feed.reply', { id, text: 'No', quote: 'never said' })).rejects.toMatchObject({ code: 'bad-request' })
  await bo.call('feed.reply', { id, text: 'Who?', quote: 'Marta about' })
  await bo.call('feed.reply', { id, text: 'Which?', quote: 'the tables' })
  await bo.call('feed.reply', { id, text: 'Why?', quote: '12.42' })
  await add('More', LONG)
  await settled(bo, ada)
  const quotations = async (node: SocialNode) => (await node.call('feed.thread', { id })).replies.map(({ passage }) => passage)
  const stable = [
    { unit: 2, text: 'the tables' },
    { unit: 4, text: '+const hours = 12.42' },
  ]
  expect(await quotations(ada)).toEqual([{ unit: 1, text: 'Marta** about' }, ...stable])

  await ada.call('shares.edit', { share: id, redact: ['Marta'] })
  await settled(ada, bo)
  await read(bo, id)
  for (const node of [ada, bo]) expect(await quotations(node)).toEqual([null, ...stable])
})

it('sends the same quotation whatever the quoted words are, so that a later reader cannot test guesses at them', async () => {
  const sent = []
  for (const name of ['Marta', 'Pablo']) {
    const { id } = await shared(`Ask ${name}.`)
    await settled(ada, bo)
    await bo.call('feed.reply', { id, text: 'Who?', quote: name })
    await settled(bo, ada)
    const { replies } = (await bo.delivery.request(bo.did, ada.did, threadRequest, { post: id, have: [] })) ?? { replies: [] }
    for (const reply of replies)
      if ('proof' in reply)
        sent.push({ ...(await bo.delivery.verify(bo.did, replyStatement, reply.proof)).body.passage, edited: 0 })
  }
  expect(sent).toEqual(Array(2).fill({ edited: 0, unit: 1, start: 4, length: 5 }))
})

it('moves a quotation with its passage when an earlier message is left out', async () => {
  const { id, conversation } = await shared('The moon.')
  await settled(ada, bo)
  await bo.call('feed.reply', { id, text: 'Sure?', quote: 'moon' })
  const { items } = await ada.call('conversations.units', { conversation })
  await ada.call('shares.edit', { share: id, omit: items.slice(0, 1).map((unit) => unit.id) })
  await settled(ada, bo)
  expect((await bo.call('feed.thread', { id })).replies).toMatchObject([{ passage: { unit: 0, text: 'moon' } }])
})

it('rebuilds updates that come through a mailbox reversed and repeated, and never shows one whose base is missing', async () => {
  const { id, add } = await shared(LONG)
  await settled(ada, bo)
  const { waitingFor, uploads, visit } = mailboxesFor(ada, bo)
  await bo.stop()
  async function addTwo(first: string, second: string) {
    for (const answer of [first, second]) {
      await add('Next', answer)
      await ada.node.idle()
    }
    await ada.stop()
  }
  await addTwo('Two.', 'Three.')
  expect(uploads.reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(LONG.length / 4)
  waitingFor(bo)
    .reverse()
    .push(...waitingFor(bo))
  expect(await visit(bo, () => read(bo, id))).toMatch(/Two\.\n\nNext\n\nThree\.$/)

  await ada.start()
  await addTwo('Four.', 'Five.')
  waitingFor(bo).splice(0, waitingFor(bo).length - 1)
  await visit(bo, () => expect(read(bo, id)).rejects.toMatchObject({ retryable: true }))
  await Promise.all([ada.start(), bo.start()])
  expect(await read(bo, id)).toMatch(/Four\.\n\nNext\n\nFive\.$/)
})

it('stops following after a quiet day', async () => {
  const session = claudeSession(home)
  session.turn('First', 'One.')
  const { id } = await ada.call('shares.create', { items: [await session.importInto(ada)], policy: { circles: [circle] } })
  await ada.call('shares.follow', { share: id, automatic: true })
  await ada.node.idle()
  skipped = 86_400_000
  session.turn('Second', 'Two.')
  await session.importInto(ada)
  await ada.node.idle()
  expect(await followingOf(id)).toMatchObject({ ended: 'quiet' })
  expect(await read(ada, id)).toMatch(/One\.$/)
})
