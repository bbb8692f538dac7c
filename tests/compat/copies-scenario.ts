/** Records copies of conversations that are private or deleted, a hosted link with replies, and a revoked computer's kept change. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { siteReplies } from '../kit/browser/chat-sites.ts'
import { until } from '../kit/mail/nodes.ts'
import type { Machine } from '../kit/nodes/machine.ts'
import { followNode } from '../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { linkHost, visit } from '../kit/social/link-host.ts'
import { delivered, saveStore } from './scenario.ts'
import { socialSnapshot } from './snapshot.ts'

/** A chat of Claude whose title and messages hold the word. */
const chatAbout = (word: string) => ({
  ...JSON.parse(JSON.stringify(siteReplies.claude(4)).replaceAll('claude message', word)),
  uuid: word,
  name: `About ${word}`,
})

export async function imported({ machine, call }: ProcessNode, name: string, content: string | Buffer): Promise<ConversationId> {
  const ids = async () => (await call('conversations.list', {})).items.map(({ id }) => id)
  const known = new Set(await ids())
  writeFileSync(join(machine.folder, name), content)
  await machine.done(['import', join(machine.folder, name)])
  const id = (await ids()).find((one) => !known.has(one))
  if (!id) throw new Error(`${name} was not imported.`)
  return id
}

export async function recordCopies(target: string, newMachine: () => Promise<Machine>): Promise<void> {
  mkdirSync(target)
  await using host = await linkHost()
  await using ada = await userOn(await newMachine(), 'ada', undefined, { linkDirectory: `${host.url}directory` })
  await using bo = await userOn(await newMachine(), 'bo')
  const done = <T>(action: Promise<T>): Promise<T> => delivered([ada, bo], action)
  await done(bo.call('people.follow', { who: await ada.invite() }))
  await done(ada.call('people.follow', { who: await bo.invite() }))
  const { id: chat } = await done(ada.call('chats.open', { who: bo.did }))
  const exported = (word: string) => imported(ada, `About ${word}.json`, JSON.stringify([chatAbout(word)]))

  async function withCopies(word: string) {
    const page = { site: 'claude', id: word, shared: true, replies: [JSON.stringify(chatAbout(word))] }
    const linkCopy = (await ada.upload('extension.capture', {}, Buffer.from(JSON.stringify(page)))).id as ConversationId
    const conversation = await exported(word)
    await until(async () => (await ada.call('conversations.get', { conversation: linkCopy })).archived)
    const items = [conversation]
    const policy = { people: [bo.did] }
    const message = (await done(ada.call('chats.send', { chat, share: { items } }))).id
    const draft = (await ada.call('shares.create', { items, policy, draft: true })).id
    const share = (await done(ada.call('shares.create', { items, policy }))).id
    const revoked = (await done(ada.call('shares.create', { items, policy }))).id
    await done(ada.call('shares.revoke', { share: revoked }))
    const note = (await ada.call('notes.create', { target: conversation, text: `A note on ${word}` })).id
    return { word, conversation, linkCopy, message, draft, share, revoked, note }
  }
  const open = await withCopies('medlars')
  const closed = await withCopies('walnuts')
  await ada.call('projects.set-private', { conversations: [closed.conversation], private: true })
  const deleted = await withCopies('quinces')
  await ada.call('conversations.delete', { conversation: deleted.conversation })

  // An edit that matches nothing gives its document a `doubt`, which is one of a post's facts.
  const edits = readFileSync(join(import.meta.dirname, '../fixtures/results/control-edits.json'), 'utf8')
  const doubted = await imported(ada, 'edits.json', edits.replace(/("old_str":\s*")/, '$1Nowhere '))
  const inviteFile = await ada.call('shares.file', { items: [doubted], withName: true, withInvite: true })
  writeFileSync(join(target, 'invite-file.html.gz'), gzipSync(inviteFile.html))

  await ada.call('web-links.set-host', { url: host.url })
  const byLink = () => ada.call('shares.create', { items: [open.conversation], redact: ['medlars 1'], policy: { link: true } })
  const hosted = await ada.call('web-links.upload', { share: (await byLink()).id })
  await (await visit(hosted.link)).reply({ name: 'Kim', text: 'Even in summer?' })
  await ada.call('web-links.check', { share: hosted.id })
  await ada.call('web-links.answer', { share: hosted.id, text: 'In the fridge.' })
  const ownLink = await byLink()

  // The desktop relays the laptop's last change to the tablet, which has revoked the laptop without knowing of that change.
  async function computer(name: string): Promise<ProcessNode> {
    const machine = await newMachine()
    await machine.done(['config', 'set', 'deviceName', name])
    await followNode(machine, ada.machine, ada.origin)
    return await userOn(machine, 'ada')
  }
  const { phrase } = await ada.call('account.phrase', {})
  await using laptop = await computer('laptop')
  await using tablet = await computer('tablet')
  const has = (node: ProcessNode, text: string) =>
    until(async () => (await node.call('conversations.list', {})).items.some(({ title }) => title === text))
  await laptop.call('library.capture', { text: 'Early.', title: 'Before the revocation' })
  await has(tablet, 'Before the revocation')
  await tablet.stop()
  await laptop.call('library.capture', { text: 'Late.', title: 'A kept change' })
  await has(ada, 'A kept change')
  await Promise.all([laptop.stop(), ada.stop()])
  await tablet.start()
  const device = (await tablet.call('devices.list', {})).items.find(({ name }) => name === 'laptop')?.did
  if (!device) throw new Error('The tablet does not list the laptop.')
  await tablet.call('account.revoke-device', { device, phrase })
  await ada.start()
  const waiting = async () => (await tablet.call('devices.changes', {})).items[0]?.changes ?? []
  await until(async () => (await waiting()).length > 0)
  await tablet.call('devices.review', { device, upTo: (await waiting()).at(-1)?.id, later: 'discard' })
  await until(async () => (await ada.call('devices.list', {})).items.some(({ state }) => state === 'revoked'))
  await until(async () => (await ada.call('devices.changes', {})).items.length === 0)
  await until(() =>
    has(ada, 'A kept change').then(
      () => true,
      () => false,
    ),
  )
  await tablet.stop()

  const made = {
    chat,
    open,
    closed,
    deleted,
    doubted,
    hosted: { id: hosted.id, link: hosted.link, replies: (await ada.call('web-links.replies', { share: hosted.id })).items },
    ownLink: { id: ownLink.id, link: ownLink.link },
    host: { url: host.url, documents: [...host.documents] },
    titles: (await ada.call('conversations.list', {})).items.map(({ title }) => title),
    ada: { did: ada.did, origin: ada.origin },
    bo: { did: bo.did, origin: bo.origin, shows: await socialSnapshot(bo) },
    time: Date.now(),
  }
  writeFileSync(join(target, 'made.json.gz'), gzipSync(JSON.stringify(made)))
  writeFileSync(join(target, 'phrase.txt'), `${phrase}\n`)
  await ada.machine.done(['backup', join(target, 'backup.vivim')])
  await Promise.all([ada.stop(), bo.stop()])
  for (const [name, node] of Object.entries({ ada, bo, tablet })) saveStore(node, join(target, `${name}.tar.gz`))
}
