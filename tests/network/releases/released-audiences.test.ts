/** One audience for a post, and the limits of copies, with release 0.10.0 as the author, a reader and a second computer. */
import { expect, it, vi } from 'vitest'
import { conversation, raw } from '../../kit/exports/chatgpt.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { followNode } from '../../kit/nodes/paired-nodes.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../../kit/nodes/released-node.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { feedIds } from '../../kit/social/feed.ts'
import { importTurns } from '../../kit/social/turns.ts'

vi.setConfig({ testTimeout: 240_000 })
const SECRET = 'I am leaving my job'
const soon = (read) => expect.poll(read, { timeout: 30_000 })
const oldMachine = () => releasedMachine({}, releases['0.10.0'])
const repliesAt = async ({ call }, id) => (await call('feed.thread', { id, stored: true })).replies.map(({ text }) => text)
const opened = async ({ call }, post) => JSON.stringify(await call('posts.open', { post }))
const addressOf = (node) => node.address ?? `old@${node.host}`

async function circleWith(owner, name, members) {
  const { id: circle } = await owner.call('circles.create', { name })
  for (const member of members) {
    await owner.call('circles.invite', { circle, who: addressOf(member) })
    await soon(async () => (await member.call('circles.list', {})).items).toContainEqual(expect.objectContaining({ id: circle }))
    await member.call('circles.accept', { circle })
  }
  for (const { call } of [owner, ...members])
    await soon(async () => (await call('circles.get', { circle })).memberCount).toBe(members.length + 1)
  return circle
}

async function shared(author, input, readers) {
  const { id } = await author.call('shares.create', input)
  for (const reader of readers) await soon(() => feedIds(reader)).toContain(id)
  return id
}

async function importOn(old) {
  const messages = [SECRET, 'Good luck'].map((text, at) =>
    raw(`m${at}`, { content_type: 'text', parts: [text] }, { author: { role: at ? 'assistant' : 'user' } }),
  )
  await old.upload('imports.upload', { name: 'conversations.json' }, Buffer.from(JSON.stringify([conversation(messages)])))
  const listed = async () => (await old.call('conversations.list', {})).items
  await soon(listed).toHaveLength(1)
  return (await listed())[0].id
}

async function start() {
  await using cleanup = new AsyncDisposableStack()
  const old = cleanup.use(await userOn(await oldMachine(), 'old'))
  const [ada, bo] = [cleanup.use(await socialNode({ handle: 'ada' })), cleanup.use(await socialNode({ handle: 'bo' }))]
  const circle = await circleWith(ada, 'Garden', [old, bo])
  return Object.assign(cleanup.move(), { old, ada, bo, circle, inCircle: { circles: [circle] } })
}

it('keeps a copy of the release’s post within its audience, and ends it with the post', async (context) => {
  await requires(context, 'release')
  await using world = await start()
  const { old, ada, bo, inCircle } = world
  const items = [await importOn(old)]
  const copyOf = async (id) => ({ comment: 'Look', items: [(await ada.call('feed.save', { id })).id], policy: inCircle })

  const hidden = await shared(old, { items, policy: { ...inCircle, except: [bo.did] } }, [ada])
  await expect(ada.call('shares.create', await copyOf(hidden))).rejects.toMatchObject({ code: 'saved-copy' })

  const open = await shared(old, { items, policy: inCircle }, [ada, bo])
  const copy = await shared(ada, await copyOf(open), [bo])
  expect(await opened(bo, copy)).toContain(SECRET)
  await old.call('shares.revoke', { share: open })
  await soon(() => opened(bo, copy)).not.toContain(SECRET)
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

it('reads and answers the release’s post to two circles', async (context) => {
  await requires(context, 'release')
  await using world = await start()
  const { old, ada, bo, circle } = world
  const circles = [circle, await circleWith(bo, 'Choir', [old])]
  const id = await shared(old, { comment: 'Which day?', policy: { circles } }, [ada, bo])
  await bo.call('feed.reply', { id, text: 'Monday' })
  for (const reader of [old, ada]) await soon(() => repliesAt(reader, id)).toEqual(['Monday'])
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

it('gives a reader on the release separate threads, a corrected title and no copy of a hidden post', async (context) => {
  await requires(context, 'release')
  await using world = await start()
  const { old, ada, bo, inCircle } = world
  await old.call('people.follow', { who: ada.address })
  const question = 'Is Orchard Lane damp?'
  const chat = await importTurns(ada, [question, 'A little.'], { title: question })
  const first = await shared(ada, { items: [chat.id], policy: { people: [old.did] } }, [old])
  await old.call('feed.reply', { id: first, text: 'Between us' })
  await soon(() => repliesAt(ada, first)).toEqual(['Between us'])
  const again = await shared(ada, { from: first, policy: inCircle }, [old, bo])
  await old.call('feed.reply', { id: again, text: 'For all' })
  await soon(() => repliesAt(bo, again)).toEqual(['For all'])
  expect(await repliesAt(old, first)).toEqual(['Between us'])

  await ada.call('units.edit', { unit: chat.units[0], text: 'Is my flat damp?' })
  await ada.call('shares.update', { share: again, replace: true })
  await soon(() => opened(old, again)).toContain('Is my flat damp?')
  expect(await opened(old, again)).not.toContain('Orchard')

  const hidden = await shared(ada, { from: again, policy: { ...inCircle, except: [bo.did] } }, [old])
  await expect(old.call('feed.save', { id: hidden })).rejects.toMatchObject({ code: 'forbidden' })
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

it('manages the posts of a second computer on the release, which manages a post that was shared again', async (context) => {
  await requires(context, 'release')
  await using desktop = await userOn(await newMachine(), 'ada')
  await using bo = await socialNode({ handle: 'bo' })
  await using cy = await socialNode({ handle: 'cy' })
  const circles = [await circleWith(desktop, 'Garden', [bo]), await circleWith(desktop, 'Choir', [cy])]
  const machine = await oldMachine()
  await followNode(machine, desktop.machine, desktop.origin)
  await using laptop = await userOn(machine, 'ada')
  const postsOn = async ({ call }) => (await call('shares.list', {})).items.map(({ id }) => id)
  await soon(async () => (await laptop.call('circles.list', {})).items).toHaveLength(2)

  const both = await shared(laptop, { comment: 'Which day?', policy: { circles } }, [bo, cy])
  await soon(() => postsOn(desktop)).toEqual([both])
  await desktop.call('shares.edit', { share: both, comment: 'Which evening?', policy: { circles } })
  await soon(() => opened(cy, both)).toContain('Which evening?')
  await desktop.call('shares.edit', { share: both, policy: { circles: [circles[0]] } })
  await soon(() => feedIds(cy)).toEqual([])

  const again = await shared(desktop, { from: both, policy: { circles: [circles[1]] } }, [cy])
  await soon(() => postsOn(laptop)).toContain(again)
  await laptop.call('shares.revoke', { share: again })
  await soon(() => feedIds(cy)).toEqual([])
  expect([await feedIds(bo), ...bo.errors, ...cy.errors]).toEqual([[both]])
})
