/** The checks on mail between Ada's computers, and the limits of what one mails them. Time is simulated. */

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { grantKeysOf } from '../../../node-core/account/identity/accounts.ts'
import { freshKeys } from '../../../node-core/account/identity/join-account.ts'
import { phraseKeys, type RootKey } from '../../../node-core/account/identity/roots.ts'
import { decrypt, encrypt } from '../../../node-core/adapters/mail/openpgp.ts'
import { MAX_SENT_CONVERSATION_BYTES } from '../../../node-core/contract/api/computers.ts'
import { signGrant } from '../../../node-core/crypto/grants.ts'
import { type X25519KeyPair, x25519Of } from '../../../node-core/crypto/x25519.ts'
import { chunkOf, encodeValue } from '../../../node-core/log/encoding/chunk.ts'
import { type Envelope, signEnvelope } from '../../../node-core/log/encoding/envelope.ts'
import { NOTHING, packUpdate, verifyFragment } from '../../../node-core/network/computers/update.ts'
import { answerMessage, cardChanged, toCbor } from '../../../node-core/network/delivery/index.ts'
import { type CardFields, parseCard, signCard } from '../../../node-core/network/delivery/wire/card.ts'
import { sha256 } from '../../../node-core/network/delivery/wire/encoding.ts'
import { pad, sealEnvelope } from '../../../node-core/network/delivery/wire/envelope.ts'
import { cipherTextIn, composeMail, packItems, unpackItems, withSender } from '../../../node-core/network/mail/format.ts'
import { codeOf } from '../../kit/error-code.ts'
import { intakeOn } from '../../kit/nodes/intake.ts'
import { stranger } from '../../kit/social/strangers.ts'
import { HOUR } from '../simulator/chance.ts'
import { type PreparedComputers, prepareComputers, startComputerWorld } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'
import { nodeOf } from '../simulator/own-computers.ts'

let prepared: PreparedComputers
beforeAll(async () => {
  prepared = await prepareComputers()
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

function setUp() {
  const world = startComputerWorld(prepared.images)
  const [desktop, laptop, bo] = world.machines as [Machine, Machine, Machine]
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  return { ...world, desktop, laptop, bo }
}
type World = ReturnType<typeof setUp>
const deviceOf = (machine: Machine) => nodeOf(machine).context.accountOf(machine.did)
const grantKeys = (machine: Machine) => grantKeysOf(machine.image(), deviceOf(machine).device)
type Sender = Pick<ReturnType<typeof deviceOf>, 'device' | 'deviceKey'>

/** The mails of an update for the desktop. It adds a follow request with this text. */
async function mailsFrom(
  { desktop, bo, relays, wait }: World,
  { device: from, deviceKey }: Sender,
  text: string,
  { address, periodKey, ...content }: { parts?: Uint8Array[]; card?: Uint8Array; address?: object; periodKey?: Uint8Array } = {},
): Promise<(() => Promise<void>)[]> {
  const { publicKey } = await grantKeys(desktop)
  const to = (await desktop.call('mail.status', {})).relays.flatMap(({ address }) => address ?? [])
  const time = nodeOf(desktop).context.clock.now()
  const value = toCbor({ id: text, kind: 'follow', from: bo.did, text, time })
  const update = { ...content, time, base: NOTHING, end: NOTHING, rows: [{ kind: 'people.request', key: text, time, value }] }
  const header = { account: desktop.did, from, to: deviceOf(desktop).device, number: time, ...address }
  return (await packUpdate(update, header, deviceKey, periodKey)).map((bytes) => async () => {
    const mail = composeMail(await encrypt(await packItems([{ kind: 'computer', bytes }]), [publicKey]), time, publicKey)
    relays.deliver(to, { sender: text, isOwn: true, bytes: withSender(to[0] ?? '', mail) })
    await wait(1000)
  })
}

/** The items in these mails that `keys` open. */
async function opened(mails: readonly { bytes: Buffer }[], keys: X25519KeyPair): Promise<Uint8Array[]> {
  const packed = await Promise.all(mails.map(({ bytes }) => decrypt(cipherTextIn(bytes) ?? bytes, [keys])))
  return (await Promise.all(packed.flatMap((one) => (one ? unpackItems(one) : [])))).flat().map(({ bytes }) => bytes)
}

describe('an update from another computer', () => {
  const requestsOn = async ({ call }: Machine) => (await call('requests.list', {})).items.map(({ text }) => text)

  it('applies an update only if one of the account’s computers signed it for this computer', async () => {
    const world = setUp()
    const { desktop, laptop, bo, start, relays } = world
    await start(desktop, laptop)
    const [own, unknown] = [deviceOf(laptop), freshKeys(randomBytes)]
    const mails = [
      await mailsFrom(world, unknown, 'stranger'),
      await mailsFrom(world, { ...unknown, device: own.device }, 'impostor'),
      await mailsFrom(world, own, 'for another computer', { address: { to: unknown.device } }),
      await mailsFrom(world, own, 'for another account', { address: { account: bo.did } }),
    ]
    for (const deliver of mails.flat()) await deliver()
    for (const deliver of await mailsFrom(world, own, 'laptop')) await deliver()
    expect(await requestsOn(desktop)).toEqual(['laptop'])
    expect(relays.stored()).toEqual([])
  })

  it('applies an update of several mails once all have come, in any order and across a restart', async () => {
    const world = setUp()
    const { desktop, laptop, start, quit, relays } = world
    await start(desktop, laptop)
    const parts = Array.from({ length: 11 }, () => randomBytes(200_000))
    const periodKey = (await nodeOf(desktop).delivery.periodKeys.held(desktop.did))[0]?.publicKey ?? expect.unreachable()
    const [first, second, third] = await mailsFrom(world, deviceOf(laptop), 'large', { parts, periodKey })
    for (const deliver of [third, first]) await (deliver ?? expect.unreachable())()
    expect(await requestsOn(desktop)).toEqual([])
    await quit(desktop)
    await start(desktop)
    await second?.()
    expect(await requestsOn(desktop)).toEqual(['large'])
    expect(relays.stored().filter(({ bytes }) => bytes.length > 100_000)).toEqual([])
    expect(await nodeOf(desktop).context.reader.all("SELECT 1 FROM cached WHERE collection = 'computers.fragment'")).toEqual([])
  })
})

describe('the reply with period keys to an unknown computer', () => {
  type Unknown = Sender & { keys: X25519KeyPair; card: Uint8Array }

  /** A device with a grant from `issuer`, or else from the account's `root`. No log has an event of it. */
  async function grantedBy(issuer: Machine, root?: RootKey): Promise<Unknown> {
    const { device, deviceKey, seeds } = freshKeys(randomBytes)
    const keys = x25519Of(seeds.encryption)
    const { account, key, instance, grants, roots } = parseCard((await nodeOf(issuer).delivery.card(issuer.did)).bytes)
    const { sig: _, ...parent } = grants[0] ?? expect.unreachable()
    const signer = root ? { device: root.did, deviceKey: root.key } : deviceOf(issuer)
    const grant = signGrant(
      { ...parent, device, issuer: signer.device, encryption: new Uint8Array(keys.publicKey) },
      signer.deviceKey,
    )
    const empty = { term: 1, sequence: 1, urls: [], peers: [], relays: [], roots, revocations: [] }
    const fields = { ...empty, account, key, instance, device, grants: root ? [grant] : [grant, ...grants] } as CardFields
    return { device, deviceKey, keys, card: parseCard(signCard(fields, deviceKey)).bytes }
  }
  /** Mails the desktop an update with the sender's card, and returns the replies that the sender can read. */
  async function repliesTo(world: World, sender: Unknown) {
    const before = world.relays.submitted.length
    for (const deliver of await mailsFrom(world, sender, 'unknown', { card: sender.card })) await deliver()
    return (await opened(world.relays.submitted.slice(before), sender.keys)).map(verifyFragment)
  }

  it('goes once an hour to a computer whose card proves its grant', async () => {
    const world = setUp()
    const { desktop, laptop, start, wait } = world
    await start(desktop, laptop)
    const sender = await grantedBy(laptop)
    const periods = await nodeOf(desktop).delivery.periodKeys.own(desktop.did)
    expect(await repliesTo(world, sender)).toMatchObject([{ to: sender.device, periods }])
    expect(await repliesTo(world, sender)).toEqual([])
    await wait(HOUR)
    expect(await repliesTo(world, sender)).toHaveLength(1)
  })

  it('is not sent for the card of another account, or of another device than the sender', async () => {
    const world = setUp()
    const { desktop, laptop, bo, start } = world
    await start(desktop, laptop, bo)
    expect(await repliesTo(world, await grantedBy(bo))).toEqual([])
    expect(await repliesTo(world, { ...(await grantedBy(laptop)), ...freshKeys(randomBytes) })).toEqual([])
  })

  it.each(['a revoked computer', 'a device that a revoked computer has added'])('is not sent to %s', async (who) => {
    const world = setUp()
    const { desktop, laptop, addComputer, visit, start, wait } = world
    const [revoked, added] = await visit(laptop, async () => {
      const { bytes: card } = await nodeOf(laptop).delivery.card(laptop.did)
      const { device, deviceKey } = deviceOf(laptop)
      return [{ device, deviceKey, card, keys: await grantKeys(laptop) }, await grantedBy(laptop)] as const
    })
    await start(desktop)
    // Without another computer, the desktop would read no updates at all.
    await start(await addComputer(desktop, 'third'))
    await desktop.call('devices.revoke', { device: revoked.device })
    for (const pause of [11_000, 11_000]) await wait(pause)
    expect(await repliesTo(world, who === 'a revoked computer' ? revoked : added)).toEqual([])
    expect(await repliesTo(world, await grantedBy(desktop))).toHaveLength(1)
  })

  it('is not sent to a device that a replaced root key has added', async () => {
    const world = setUp()
    const { desktop, laptop, start, wait } = world
    const [phrase = ''] = prepared.phrases
    const keys = phraseKeys(phrase, desktop.did)
    await start(desktop, laptop)
    const thief = await grantedBy(desktop, keys.root(0))
    await desktop.call('account.succeed', { phrase, keep: [deviceOf(laptop).device] })
    for (const pause of [11_000, 11_000]) await wait(pause)
    expect(await repliesTo(world, thief)).toEqual([])
    for (const sender of [await grantedBy(desktop, keys.root(1)), await grantedBy(laptop)])
      expect(await repliesTo(world, sender)).toHaveLength(1)
  })
})

it('ignores a notice of its revocation from a key that may not revoke it', async () => {
  const { desktop, start } = setUp()
  await start(desktop)
  const { key, card } = stranger()
  const chunk = chunkOf(encodeValue({ device: deviceOf(desktop).device, seq: 0, id: null }), randomBytes)
  const event: Envelope = {
    owner: desktop.did,
    device: card.device,
    seq: 1,
    prev: null,
    deps: [],
    time: [1, 0],
    type: 'device.revoked',
    chunks: [sha256(chunk)],
  }
  const notice = toCbor({ envelope: signEnvelope(event, key).bytes, chunk })
  expect(await nodeOf(desktop).delivery.takeRevocationNotice(desktop.did, notice)).toBe(false)
})

describe('sending a conversation to the other computer', () => {
  /** Imports a conversation with these attachments. */
  async function importWith(machine: Machine, files: readonly Uint8Array[]) {
    const blobs = []
    for (const file of files) blobs.push((await nodeOf(machine).context.blobs.put(machine.did, Readable.from([file]))).id)
    const parts = blobs.map(
      (blob) => ({ type: 'attachment', kind: 'image', name: 'a.png', mime: 'image/png', pointer: blob, blob }) as const,
    )
    const intake = intakeOn(machine)
    await intake.add({ source: 'claude', key: 'a', messages: [{ id: 'm', parent: null, role: 'user', parts }] })
    await intake.flush()
    const { id: conversation } = (await machine.call('conversations.list', {})).items[0] ?? expect.unreachable()
    return { conversation, blob: blobs[0] ?? expect.unreachable() }
  }

  it('mails the conversation’s file too', async () => {
    const { desktop, laptop, visit, wait } = setUp()
    const file = randomBytes(1_500_000)
    const blob = await visit(desktop, async () => {
      const { conversation, blob } = await importWith(desktop, [file])
      await desktop.call('computers.send', { conversation })
      return blob
    })
    const copy = await visit(laptop, () => wait(1000).then(() => buffer(nodeOf(laptop).context.blobs.read(laptop.did, blob))))
    expect(copy.equals(file)).toBe(true)
  })

  it.each([
    ['text and files together exceed 32 MiB', () => [1, 2].map((byte) => Buffer.alloc(MAX_SENT_CONVERSATION_BYTES / 2, byte))],
    ['it has more than 1,000 files', () => Array.from({ length: 1001 }, (_, index) => Buffer.from(`${index}`))],
  ])('is refused if %s', async (_, files) => {
    const { desktop, start } = setUp()
    await start(desktop)
    const { conversation } = await importWith(desktop, files())
    expect(await codeOf(desktop.call('computers.send', { conversation }))).toBe('too-large')
    expect((await desktop.call('computers.list', {})).items).toMatchObject([{ sending: [] }])
  })

  it('is refused for a device that is not one of the other computers', async () => {
    const { desktop, start } = setUp()
    await start(desktop)
    const { conversation } = await importWith(desktop, [randomBytes(1)])
    expect(await codeOf(desktop.call('computers.send', { conversation, device: deviceOf(desktop).device }))).toBe('not-found')
  })

  it('mails no file if that computer is revoked in the middle of the exchange', async () => {
    const { desktop, laptop, relays, start, visit, wait } = setUp()
    const [device, keys] = await visit(laptop, async () => [deviceOf(laptop).device, await grantKeys(laptop)] as const)
    // The update that announces the file is held until the revocation is written.
    let isHolding = false
    const [held, revoked] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const { networkOf } = relays
    relays.networkOf = (...given) => {
      const network = networkOf(...given)
      return {
        ...network,
        async encrypt(packed, to) {
          if (isHolding && to.some((key) => Buffer.compare(key, keys.publicKey) === 0))
            await Promise.all([held.resolve(), revoked.promise])
          return await network.encrypt(packed, to)
        },
      }
    }
    await start(desktop)
    const { conversation } = await importWith(desktop, [randomBytes(200_000)])
    await wait(11_000)
    isHolding = true
    await desktop.call('computers.send', { conversation })
    await held.promise
    await desktop.call('devices.revoke', { device }).finally(revoked.resolve)
    for (const pause of [11_000, 11_000]) await wait(pause)
    expect((await opened(relays.submitted, keys)).filter(({ length }) => length > 100_000)).toHaveLength(0)
  })
})

it('refuses a friend’s envelope, a parcel and a Fediverse activity on the computer that is not the home node', async () => {
  const { desktop, laptop, bo, start } = setUp()
  await start(laptop, bo)
  const [{ delivery, context }, friend] = [nodeOf(laptop), nodeOf(bo).delivery]
  const time = context.clock.now()
  const signer = { key: deviceOf(bo).deviceKey, card: await friend.card(bo.did) }
  const payload = { id: 'one', type: cardChanged.type, time, body: toCbor({}) }
  const envelope = await sealEnvelope(signer, await delivery.card(laptop.did), payload, time)
  const answer = { request: 'name', type: 'test', reply: new Uint8Array() }
  const parcel = pad(await friend.sign(bo.did, answerMessage, answer))
  const activity = { account: laptop.did, from: 'https://social.example/users/cy', id: 'one', time, body: {} }
  const codesOn = async ({ delivery: inbox }: { delivery: typeof delivery }) => [
    await codeOf(inbox.receive(envelope)),
    await codeOf(inbox.receiveParcel(laptop.did, parcel)),
    await codeOf(inbox.accept(cardChanged, activity)),
  ]
  expect(await codesOn(nodeOf(laptop))).toEqual(['not-home', 'not-home', 'not-home'])
  await start(desktop)
  expect(await codesOn(nodeOf(desktop))).toEqual(['none', 'none', 'none'])
})
