/** Delivery while people are offline, restore backups or have a wrong clock, on each transport. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { crc32, deflateSync } from 'node:zlib'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { inlineWriter } from '../../kit/nodes/inline-writer.ts'
import { loopbackRelay, peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { backUp, recoverFromPhrase } from '../../kit/nodes/restores.ts'
import { type SocialOptions, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { leaveOut } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'
import { type ChatNode, withChats } from '../../kit/social/chats.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

const HOUR = 3_600_000
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 20_000, interval: 40 })
const share = async (author: ChatNode, comment: string, policy: object) =>
  (await author.call('shares.create', { comment, policy })).id
const deliveryOf = async (author: ChatNode, share: string) => (await author.call('shares.get', { share })).delivery
const circlesOf = async (node: ChatNode) => (await node.call('circles.list', {})).items.map(({ id, state }) => `${id} ${state}`)
const membersOf = async (node: ChatNode, circle: string) =>
  (await node.call('circles.get', { circle })).members.map(({ person }) => person.id).sort()
const held = async (node: ChatNode) => (await node.call('reconcile.status', {})).held
const idle = (...nodes: ChatNode[]) => Promise.all(nodes.map(({ node }) => node.idle()))

/** A square PNG image that does not compress. */
function noisePng(side: number): Buffer {
  const u32 = (value: number) => Buffer.from(value.toString(16).padStart(8, '0'), 'hex')
  function chunk(type: string, ...data: Uint8Array[]): Buffer {
    const body = Buffer.concat([Buffer.from(type), ...data])
    return Buffer.concat([u32(body.length - 4), body, u32(crc32(body))])
  }
  const rows = Array.from({ length: side }, () => Buffer.concat([Buffer.of(0), randomBytes(3 * side)]))
  return Buffer.concat([
    Buffer.from('89504e470d0a1a0a', 'hex'),
    chunk('IHDR', u32(side), u32(side), Buffer.of(8, 2, 0, 0, 0)),
    chunk('IDAT', deflateSync(Buffer.concat(rows))),
    chunk('IEND'),
  ])
}

async function join(owner: ChatNode, circle: string, member: ChatNode): Promise<void> {
  await owner.call('circles.invite', { circle, who: await member.invite() })
  await eventually(() => circlesOf(member)).toContain(`${circle} invited`)
  await member.call('circles.accept', { circle })
  await eventually(() => circlesOf(member)).toContain(`${circle} active`)
}
async function circleOf(owner: ChatNode, ...members: ChatNode[]): Promise<string> {
  const { id } = await owner.call('circles.create', { name: 'Friends' })
  for (const member of members) await join(owner, id, member)
  await settled(owner, ...members)
  return id
}
async function befriend(a: ChatNode, b: ChatNode): Promise<void> {
  await a.call('people.follow', { who: await b.invite() })
  await b.call('people.follow', { who: await a.invite() })
  await settled(a, b)
}

describe.each(['HTTPS', 'libp2p'] as const)('delivery over the transport %s', (transport) => {
  const hasMailbox = transport === 'libp2p'
  const hasRelay = (node: ChatNode) =>
    eventually(async () => (await node.call('network.status', {})).relays).toMatchObject(hasMailbox ? [{ mailbox: true }] : [])

  beforeEach((test) => {
    if (!soak && hasMailbox) leaveOut(test, 'runs in the soak suite')
  })

  /** Over libp2p, the nodes share a relay with mailboxes and a directory. */
  async function start<const Handles extends string[]>(handles: Handles, options: Record<string, SocialOptions> = {}) {
    const relay = hasMailbox ? await loopbackRelay({ relayDirectory: true }) : undefined
    const settings = relay ? { ...peerSettings, relays: [relay.address], listed: true } : {}
    const nodes = await Promise.all(
      handles.map((handle) =>
        socialNode({ handle, settings, startWriter: inlineWriter(systemClock), ...options[handle] }).then(withChats),
      ),
    )
    onTestFinished(async () => {
      await Promise.all(nodes.map((node) => node.close()))
      await relay?.[Symbol.asyncDispose]()
      // A node that is stopping answers `unavailable`.
      const logged = nodes.flatMap(({ errors }) => errors.map((error) => JSON.stringify(error)))
      expect(logged.filter((error) => !error.includes('"unavailable"')).join()).toBe('')
    })
    await Promise.all(nodes.map(hasRelay))
    return nodes as { [Index in keyof Handles]: ChatNode }
  }

  it('gives a circle member who was offline the missed posts through another member while the circle’s owner is offline', async () => {
    const [owner, ada, bo, cy] = await start(['owner', 'ada', 'bo', 'cy'])
    const circle = await circleOf(owner, ada, bo)
    await befriend(ada, bo)
    const { id: chat } = await bo.call('chats.open', { who: ada.did })
    await bo.say(chat, 'first')
    await ada.sees(chat, 'first')
    await ada.stop()
    await join(owner, circle, cy)
    const ownersPost = await share(owner, 'From the owner', { circles: [circle] })
    const excepting = await share(owner, 'Not for Cy', { circles: [circle], except: [cy.did] })
    await eventually(() => feedIds(bo)).toEqual([excepting, ownersPost])
    await eventually(() => deliveryOf(owner, ownersPost)).toMatchObject({
      total: 3,
      delivered: 2,
      received: expect.toSatisfy((people: { id: string }[]) => people.length === 2 && people.every(({ id }) => id !== ada.did)),
      outstanding: [{ person: { id: ada.did }, state: hasMailbox ? 'on-its-way' : 'waiting' }],
    })
    await owner.stop()
    await ada.start()

    const post = await share(bo, 'From Bo', { circles: [circle] })
    await bo.say(chat, 'second')
    await bo.call('delivery.retry', {})
    await ada.sees(chat, 'first', 'second')
    await eventually(() => feedIds(ada)).toContain(post)
    await eventually(() => deliveryOf(bo, post)).toMatchObject({ total: 3, delivered: 2 })
    await ada.call('reconcile.run', {})
    expect(await feedIds(ada)).toContain(ownersPost)
    if (!hasMailbox) expect(await feedIds(ada)).not.toContain(excepting)
    await cy.call('reconcile.run', {})
    expect(await feedIds(cy)).not.toContain(excepting)
  })

  it('delivers missed and new circle posts to a member who restores a backup made before the circle’s key was rotated', async () => {
    const [owner, ada] = await start(['owner', 'ada'])
    const circle = await circleOf(owner, ada)
    await using backup = await backUp(ada)
    await owner.call('circles.rotate', { circle })
    const missed = await share(owner, 'Lost with the laptop', { circles: [circle] })
    await settled(owner, ada)
    await backup.restore()
    const next = await share(owner, 'After the restore', { circles: [circle] })
    await eventually(() => feedIds(ada)).toEqual([next, missed])
    await eventually(() => deliveryOf(owner, next)).toMatchObject({ state: 'delivered' })
    await eventually(() => held(ada)).toEqual([])
  })

  it('sends nothing new to a removed circle or group chat member after the owner restores a pre-removal backup', async () => {
    const [owner, ada, bo] = await start(['owner', 'ada', 'bo'])
    const circle = await circleOf(owner, ada, bo)
    for (const member of [ada, bo]) await befriend(owner, member)
    const { id: chat } = await owner.call('chats.create', { name: 'Plans', members: [ada.did, bo.did] })
    await owner.say(chat, 'before')
    for (const member of [ada, bo]) await member.sees(chat, 'before')
    await settled(owner, ada, bo)
    await using backup = await backUp(owner)
    // Bo does not hear of the removal, so his node still confirms the old list.
    await bo.stop()
    await owner.call('circles.remove', { circle, who: bo.did })
    await owner.call('chats.remove', { chat, who: bo.did })
    await eventually(() => membersOf(ada, circle)).not.toContain(bo.did)
    await eventually(async () => (await ada.call('chats.get', { chat })).members.length).toBe(1)
    await ada.stop()
    await backup.restore()
    await bo.start()

    const post = await share(owner, 'After the restore', { circles: [circle] })
    await owner.say(chat, 'after')
    await owner.call('reconcile.run', {})
    expect((await held(owner)).map(({ kind }) => kind)).toEqual(['circle', 'chat'])
    expect(await deliveryOf(owner, post)).toMatchObject({ state: 'waiting', delivered: 0 })
    await expect(owner.call('circles.rotate', { circle })).rejects.toMatchObject({ code: 'members-awaited' })

    await ada.start()
    await hasRelay(ada)
    await owner.call('reconcile.run', {})
    await eventually(() => feedIds(ada)).toContain(post)
    await ada.sees(chat, 'before', 'after')
    await bo.call('reconcile.run', {})
    expect(await membersOf(owner, circle)).toEqual([owner.did, ada.did].sort())
    expect((await owner.call('chats.get', { chat })).members).toMatchObject([{ id: ada.did }])
    expect(await feedIds(bo)).not.toContain(post)
    expect(await bo.texts(chat)).toEqual(['before'])
  })

  it('holds back a circle post after a backup restore while a member is offline, until the author chooses to send anyway', async () => {
    const [owner, ada] = await start(['owner', 'ada'])
    const circle = await circleOf(owner, ada)
    await using backup = await backUp(owner)
    await ada.stop()
    await backup.restore()
    const post = await share(owner, 'Anyone there?', { circles: [circle] })
    expect(await held(owner)).toMatchObject([{ id: circle, name: 'Friends', silent: [{ id: ada.did }] }])
    await owner.call('reconcile.resume', { group: circle })
    await owner.stop()
    await Promise.all([ada.start(), owner.start()])
    expect(await held(owner)).toEqual([])
    await eventually(() => feedIds(ada)).toEqual([post])
  })

  it('recovers posts, replies, own shares and revocations from contacts after an older backup is restored', async () => {
    const [ada, bo] = await start(['ada', 'bo'])
    await befriend(ada, bo)
    const circle = await circleOf(bo, ada)
    const policies = (other: ChatNode) => [{ public: true }, { circles: [circle] }, { people: [other.did] }]
    const revoked = await share(ada, 'Revoked after the backup', { circles: [circle] })
    await settled(ada, bo)
    await using backup = await backUp(ada)
    await ada.call('shares.revoke', { share: revoked })
    const own = await Promise.all(policies(bo).map((policy) => share(ada, 'Mine', policy)))
    const theirs = await Promise.all(policies(ada).map((policy) => share(bo, 'Theirs', policy)))
    await settled(ada, bo)
    for (const id of own) await bo.call('feed.reply', { id, text: 'Nice' })
    await settled(ada, bo)

    await backup.restore()
    await eventually(async () => (await feedIds(ada)).sort()).toEqual([...own, ...theirs].sort())
    for (const id of own) await eventually(() => replyTexts(ada, id)).toEqual(['Nice'])
    expect(await ada.call('shares.get', { share: revoked })).toMatchObject({ state: 'revoked' })
    for (const id of own) await ada.call('shares.revoke', { share: id })
    await eventually(async () => (await feedIds(bo)).sort()).toEqual(theirs.sort())
  })

  it('restores the profile, follows, circles and posts from contacts after an account is rebuilt from its recovery phrase', async () => {
    const [ada, bo] = await start(['ada', 'bo'])
    await befriend(ada, bo)
    await ada.call('profile.set', { name: 'Ada Lovelace' })
    const circles = [await circleOf(ada, bo), await circleOf(bo, ada)]
    const posts = [await share(ada, 'Mine', { circles: [circles[0]] }), await share(bo, 'Theirs', { circles: [circles[1]] })]
    await settled(ada, bo)

    await recoverFromPhrase(ada)
    await hasRelay(ada)
    await eventually(async () => (await bo.call('reconcile.run', {})).answered).toBe(1)
    posts.push(await share(bo, 'Welcome back', { public: true }))
    await idle(ada, bo)
    await eventually(async () => (await feedIds(ada)).sort()).toEqual(posts.sort())
    expect((await ada.call('profile.get', {})).profile).toMatchObject({
      username: 'ada',
      name: 'Ada Lovelace',
      followers: 1,
      following: 1,
    })
    expect((await circlesOf(ada)).sort()).toEqual(circles.map((id) => `${id} active`).sort())
    for (const circle of circles) {
      const next = await share(ada, 'Back again', { circles: [circle] })
      await eventually(() => feedIds(bo)).toContain(next)
    }
  })

  it('removes a revoked share from the recipient immediately, even while the recipient is rate-limiting new shares', async () => {
    const [ada, bo] = await start(['ada', 'bo'])
    const people = [await bo.invite()]
    const requests = async () => (await bo.call('requests.list', {})).items.map(({ text }) => text)
    const ids = []
    for (let n = 0; n < 10; n++) ids.push(await share(ada, `Share ${n}`, { people }))
    await settled(ada)
    const refused = await share(ada, 'Share 10', { people })
    await eventually(async () => {
      const { items, onItsWay } = await ada.call('delivery.status', {})
      return items[0]?.error === 'too-many-requests' || onItsWay > 0
    }).toBe(true)
    expect(await deliveryOf(ada, refused)).toMatchObject({ delivered: 0 })
    await ada.call('shares.revoke', { share: ids[0] ?? '' })
    await idle(ada)
    expect(await requests()).not.toContain('Share 0')
  })

  it('shows a two-hour offset in the delivery status when the sender’s clock is fast, and delivers once the clock is fixed', async () => {
    let ahead = 0
    const clock = { ...systemClock, now: () => systemClock.now() + ahead }
    const [ada, bo] = await start(['ada', 'bo'], { ada: { clock } })
    await befriend(ada, bo)
    ahead = 2 * HOUR
    await ada.stop()
    await ada.start()
    const post = await share(ada, 'From the future', { people: [bo.did] })
    await eventually(async () => Math.round(((await ada.call('delivery.status', {})).clock?.aheadMs ?? 0) / HOUR)).toBe(2)
    expect(await deliveryOf(ada, post)).toMatchObject({ delivered: 0 })
    ahead = 0
    await ada.call('delivery.retry', {})
    await eventually(() => feedIds(bo)).toContain(post)
    await eventually(() => deliveryOf(ada, post)).toMatchObject({ state: 'delivered' })
    expect((await ada.call('delivery.status', {})).clock).toBeNull()
  })

  // Only HTTPS has a handshake.
  if (!hasMailbox)
    it('tells a recipient that their own clock is two hours ahead when their only contact’s clock is two hours behind', async () => {
      let behind = 0
      const clock = { ...systemClock, now: () => systemClock.now() - behind }
      const [ada, bo] = await start(['ada', 'bo'], { ada: { clock } })
      await befriend(ada, bo)
      behind = 2 * HOUR
      await share(ada, 'From the past', { people: [bo.did] })
      await eventually(async () => Math.round(((await bo.call('delivery.status', {})).clock?.aheadMs ?? 0) / HOUR)).toBe(2)
    })

  it('lets recipients download a share’s image and a chat attachment while the sender is offline', async () => {
    const [ada, bo, cy] = await start(['ada', 'bo', 'cy'])
    await bo.call('people.follow', { who: await ada.invite() })
    const circle = await circleOf(ada, bo, cy)
    const { id: chat } = await ada.call('chats.open', { who: bo.did })
    // With a mailbox, Bo is never online with Ada again, and this is their first message. Without one, Cy gets everything from Bo.
    await Promise.all([cy.stop(), hasMailbox && bo.stop()])
    // Too large to be part of the message.
    const picture = noisePng(300)
    const stored = await ada.client().upload('shares.add-picture', {}, Readable.from([picture]))
    const { id: post } = await ada.call('shares.create', { pictures: [{ blob: stored.blob }], policy: { circles: [circle] } })
    const file = randomBytes(600_000)
    const { blob } = await ada.client().upload('chats.upload', {}, Readable.from([file]))
    const { id: message } = await ada.call('chats.send', { chat, text: 'file', files: [{ blob, name: 'noise.bin' }] })
    if (hasMailbox) await settled(ada)
    else {
      await eventually(async () => (await bo.messages(chat)).at(-1)?.files).toMatchObject([{ stored: true }])
      await eventually(() => feedIds(bo)).toContain(post)
      await idle(bo)
    }
    await ada.stop()
    await Promise.all([cy.start(), hasMailbox && bo.start()])

    await bo.sees(chat, 'file')
    expect((await buffer((await bo.client().download('chats.file', { chat, message, index: 0 })).bytes)).equals(file)).toBe(true)
    if (!hasMailbox) await cy.call('reconcile.run', {})
    for (const reader of [bo, cy]) {
      await eventually(() => feedIds(reader)).toContain(post)
      expect((await buffer((await reader.client().download('posts.file', { post, index: 0 })).bytes)).equals(picture)).toBe(true)
    }
  })
})
