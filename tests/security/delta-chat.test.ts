/** Mail that Delta Chat's core would not write, put straight into the mailbox on a test relay. */
import { randomUUID } from 'node:crypto'
import * as openpgp from 'openpgp'
import { expect, it } from 'vitest'
import { allPeers, storedIdentity, tokens } from '../../node-core/social/delta-chat/records.ts'
import { outerMail } from '../../node-core/social/delta-chat/wire/compose.ts'
import { generateKey, keyListing, publicBytesOf, readPrivateKey, seal } from '../../node-core/social/delta-chat/wire/openpgp.ts'
import { mailNode, until } from '../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../kit/mail/relay.ts'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { setUpWith } from '../kit/requires.ts'
import { logLength } from '../kit/social/feed.ts'

let relay: TestRelay
let ada: SocialNode
let address: string
let adasKey: Uint8Array
let fingerprint: string
let clockOffset = 0
setUpWith('mail', async (cleanup) => {
  relay = cleanup.use(await mailRelay())
  relay.rules.rate.burst = 100
  const clock = { now: () => Date.now() + clockOffset, monotonic: () => performance.now() }
  ada = cleanup.use(await mailNode('ada', [relay], { clock }))
  await ada.call('invites.create', {})
  expect([relay.accounts.size, (await ada.call('delta-chat.status', {})).address]).toEqual([1, null])
  await ada.call('invites.create', { phone: true })
  const identity = (await storedIdentity(ada.context.records(ada.did))) ?? expect.unreachable()
  adasKey = publicBytesOf(await readPrivateKey(identity.privateKey))
  fingerprint = identity.fingerprint
  address = identity.login.address
  await until(async () => (await ada.call('delta-chat.status', {})).connected)
})

const tokenIn = (link = ''): string => new URLSearchParams(link).get('s') ?? ''
async function invite() {
  const { invite: made } = await ada.call('shares.invite', { comment: 'Notes', phone: true })
  return { ...made, token: tokenIn(made.phoneLink) }
}
const mailsTo = (to: string): number => relay.submitted.filter((mail) => mail.to.includes(to)).length
const lines = async () => (await ada.call('chats.messages', {})).items.map(({ text }) => text)
const requests = async () => (await ada.call('requests.list', {})).items
const peerOf = async ({ own }: { own: openpgp.PrivateKey }) =>
  (await allPeers(ada.context.records(ada.did))).find((peer) => peer.fingerprint === own.getFingerprint().toUpperCase())
const refusals = async () =>
  Object.fromEntries((await ada.call('delta-chat.status', {})).refused.map(({ reason, count }) => [reason, count]))

/** Delivers mails, and returns the reasons for which any were refused. */
async function deliver(...mails: string[]): Promise<string[]> {
  const before = await refusals()
  for (const mail of mails) {
    await relay.plant(address, [mail])
    await until(async () => (await relay.stored(address)) === 0)
  }
  await ada.node.idle()
  return Object.entries(await refusals()).flatMap(([reason, count]) => (count > (before[reason] ?? 0) ? reason : []))
}

async function sender() {
  const own = await readPrivateKey((await generateKey(Date.now())).privateKey)
  const from = `${randomUUID().slice(-9)}@[${relay.ip}]`
  relay.accounts.set(from, 'a password')
  const inner = (text: string, headers: string[] = [], to = address, key = publicBytesOf(own)) => {
    const autocrypt = `Autocrypt: addr=${from}; keydata=${Buffer.from(key).toString('base64')}`
    return Buffer.from(
      [`From: Eve <${from}>`, `To: <${to}>`, `Message-ID: <${randomUUID()}@localhost>`, autocrypt, ...headers, '', text].join(
        '\r\n',
      ),
    )
  }
  const wrap = (armoured: string) => `From: <${from}>\r\n${outerMail(`${randomUUID()}@localhost`, armoured, Date.now())}`
  const signed = async (plain: Buffer, to: Uint8Array | string = adasKey) => wrap(await seal(plain, own, to, Date.now()))
  const joinHeaders = (token: string, claimed = own.getFingerprint()) => [
    'Secure-Join: vc-request-with-auth',
    `Secure-Join-Auth: ${token}`,
    `Secure-Join-Fingerprint: ${claimed}`,
  ]
  return {
    from,
    own,
    inner,
    wrap,
    signed,
    joinHeaders,
    say: (text: string) => signed(inner(text)),
    unsigned: async (plain: Buffer) =>
      wrap(
        await openpgp.encrypt({
          message: await openpgp.createMessage({ binary: plain }),
          encryptionKeys: await openpgp.readKey({ binaryKey: adasKey }),
        }),
      ),
    request: (token: string) =>
      signed(inner('', ['Secure-Join: vc-request-pubkey', `Secure-Join-Auth: ${token}`]), `securejoin/${fingerprint}/${token}`),
    join: (token: string, key?: Uint8Array) => signed(inner('', joinHeaders(token), address, key)),
  }
}
async function friend() {
  const one = await sender()
  const { phoneLink } = await ada.call('invites.create', { phone: true })
  expect(await deliver(await one.join(tokenIn(phoneLink)))).toEqual([])
  return one
}

it('names why it refuses a stranger’s mail, without growing the log or answering', async () => {
  const eve = await sender()
  await ada.node.idle()
  const [events, sent] = [await logLength(ada), relay.submitted.length]
  const unknownCipher = Buffer.concat([
    Buffer.of(0xc1, 12, 3, ...new Uint8Array(8), 99, 0, 0),
    Buffer.of(0xd2, 41, 1),
    Buffer.alloc(40),
  ])
  const cases = [
    [`From: <${eve.from}>\r\n\r\nHello`, 'unencrypted'],
    [`From: <${eve.from}>\r\nSecure-Join: vc-request\r\nSecure-Join-Invitenumber: a\r\n\r\nHello`, 'old-core'],
    [`From: <${eve.from}>\r\n\r\n${'x'.repeat(76).concat('\r\n').repeat(110_000)}`, 'too-large'],
    [eve.wrap('-----BEGIN PGP MESSAGE-----\r\n\r\nAAAA\r\n-----END PGP MESSAGE-----'), 'unreadable'],
    [
      eve.wrap(`-----BEGIN PGP MESSAGE-----\r\n\r\n${unknownCipher.toString('base64')}\r\n-----END PGP MESSAGE-----`),
      'unknown-algorithm',
    ],
    [await eve.unsigned(eve.inner('Hello')), 'unsigned'],
    [await eve.say('Hello'), 'unknown-sender'],
    [await eve.request('guessed'), 'invite-invalid'],
    [await eve.join('guessed'), 'invite-invalid'],
  ] as const
  for (const [mail, reason] of cases) expect(await deliver(mail)).toEqual([reason])
  expect([await logLength(ada), relay.submitted.length, ada.errors]).toEqual([events, sent, []])
})

it('gives a share only to the address that asked first, and refuses its request after the join', async () => {
  const [{ token, link }, bea, eve] = [await invite(), await sender(), await sender()]
  expect(await deliver(await bea.request(token))).toEqual([])
  await deliver(await eve.request(token), await eve.join(token), await eve.say('Let me in'))
  // Eve gets the key alone, and the author is asked about her.
  expect([mailsTo(bea.from), mailsTo(eve.from), await peerOf(eve), await lines()]).toEqual([2, 1, undefined, []])
  expect(await requests()).toMatchObject([{ kind: 'phone', text: 'Notes' }])
  await ada.call('requests.decline', { id: (await requests())[0]?.id ?? '' })
  await using bo = await socialNode({ handle: 'bo' })
  await expect(bo.call('invites.accept', { text: link })).rejects.toMatchObject({ code: 'invite-used' })
  expect(await deliver(await bea.join(token))).toEqual([])
  expect(await deliver(await bea.request(token))).toEqual(['invite-invalid'])
})

it('admits nobody with a link after its join, not even a key that lists the first phone’s address', async () => {
  const [{ token }, bea, eve] = [await invite(), await sender(), await sender()]
  await deliver(await bea.request(token), await bea.join(token))
  const joined = await peerOf(bea)
  expect(await deliver(await bea.join(token))).toEqual(['invite-invalid'])
  await deliver(await eve.join(token, await keyListing(eve.own, [bea.from], Date.now())))
  expect([await peerOf(eve), await peerOf(bea), mailsTo(eve.from)]).toEqual([undefined, joined, 0])
  expect(await requests()).toMatchObject([{ kind: 'phone' }])
  await ada.call('requests.decline', { id: (await requests())[0]?.id ?? '' })
})

it('admits no phone with the link of an invite that was used, cancelled or has expired', async () => {
  const [used, cancelled, expired, eve] = [await invite(), await invite(), await invite(), await sender()]
  await using bo = await socialNode({ handle: 'bo' })
  await bo.call('invites.accept', { text: used.link })
  await ada.call('invites.revoke', { id: cancelled.id })
  const records = ada.context.records(ada.did)
  await records.update(async (batch) =>
    batch.put(tokens, expired.id, { ...((await batch.get(tokens, expired.id)) ?? expect.unreachable()), expires: 1 }),
  )
  expect(await deliver(await eve.request(cancelled.token), await eve.join(cancelled.token))).toEqual(['invite-invalid'])
  expect([mailsTo(eve.from), await requests()]).toEqual([0, []])
  for (const { token } of [used, expired]) await deliver(await eve.request(token), await eve.join(token))
  expect([mailsTo(eve.from), await peerOf(eve), (await requests()).length]).toEqual([2, undefined, 2])
  for (const { id } of await requests()) await ada.call('requests.decline', { id })
})

it('bounds the answers and requests that one spent link can cause', async () => {
  const [{ token }, bea, eve] = [await invite(), await sender(), await sender()]
  await deliver(await bea.request(token))
  for (let n = 0; n < 7; n++) await deliver(await eve.request(token), await (await sender()).join(token))
  expect([mailsTo(eve.from), (await requests()).length]).toEqual([3, 5])
  for (const { id } of await requests()) await ada.call('requests.decline', { id })
})

it('changes no address for an announcement that is forged, replayed or older than the known key', async () => {
  const [bea, eve, now] = [await sender(), await sender(), Date.now()]
  const listing = (one: string, seconds: number) => keyListing(bea.own, [one], now + seconds * 1000)
  const { phoneLink } = await ada.call('invites.create', { phone: true })
  await deliver(await bea.join(tokenIn(phoneLink), await listing(bea.from, 10)))
  // Its headers name Eve, and have a later date than any signature.
  const headers = ['Date: Fri, 01 Jan 2100 00:00:00 +0000', 'Content-Type: multipart/report; boundary=a']
  const announce = async (key: Uint8Array) => {
    await deliver(await eve.unsigned(eve.inner('--a\r\n\r\n\r\n--a--', headers, address, key)))
    return (await peerOf(bea))?.addresses
  }
  const signatureIn = async (binaryKey: Uint8Array) => ((await openpgp.readKey({ binaryKey })) as never)['directSignatures']
  const directSignatures = await signatureIn(await keyListing(eve.own, [eve.from], now + 99_000))
  const grafted = Object.assign(bea.own.toPublic(), { directSignatures }).write()
  const altered = Buffer.from(
    Buffer.from(await listing('aaa@relay.test', 99))
      .toString('latin1')
      .replace('aaa@', 'eve@'),
    'latin1',
  )
  for (const key of [grafted, altered, publicBytesOf(bea.own), await listing('old@relay.test', 5)])
    expect(await announce(key)).toEqual([bea.from])

  const second = await listing('second@relay.test', 20)
  expect(await announce(second)).toEqual(['second@relay.test'])
  expect(await announce(await listing('third@relay.test', 30))).toEqual(['third@relay.test'])
  expect(await announce(second)).toEqual(['third@relay.test'])
})

it('lets no second key take a friend’s place before the author accepts it', async () => {
  const [bea, eve] = [await friend(), await sender()]
  const before = (await peerOf(bea)) ?? expect.unreachable()
  const { link } = await ada.call('delta-chat.reinvite', { id: before.id })
  await deliver(await eve.join(tokenIn(link), await keyListing(eve.own, [bea.from], Date.now())), await eve.say('It is me'))
  expect(await requests()).toMatchObject([{ kind: 'phone-again', from: { id: before.id } }])
  await ada.call('requests.decline', { id: (await requests())[0]?.id ?? '' })
  expect([await peerOf(bea), await peerOf(eve), await lines()]).toEqual([before, undefined, []])
})

it('refuses the link for an own phone after ten minutes', async () => {
  const eve = await sender()
  clockOffset = -601_000
  const { link } = await ada.call('delta-chat.pair', {}).finally(() => {
    clockOffset = 0
  })
  expect(await deliver(await eve.join(tokenIn(link)))).toEqual(['invite-invalid'])
})

it('refuses a join whose signature, fingerprint or recipient is wrong', async () => {
  const [{ token }, bea, eve] = [await invite(), await sender(), await sender()]
  const asBea = eve.joinHeaders(token, bea.own.getFingerprint())
  const cases = [
    [await eve.unsigned(eve.inner('', eve.joinHeaders(token))), 'unsigned'],
    [await eve.signed(eve.inner('', asBea, address, publicBytesOf(bea.own))), 'bad-signature'],
    [await eve.signed(eve.inner('', asBea)), 'bad-signature'],
    [await eve.signed(eve.inner('', eve.joinHeaders(token), bea.from)), 'wrong-recipient'],
  ] as const
  for (const [mail, reason] of cases) expect(await deliver(mail)).toEqual([reason])
  expect(mailsTo(eve.from)).toBe(0)
})

it('refuses a forged, replayed or passed-on mail in a friend’s name, and reads the next one', async () => {
  const bea = await friend()
  const genuine = await bea.say('Once')
  const [signature] = (
    await openpgp.sign({
      message: await openpgp.createMessage({ binary: bea.inner('Real') }),
      signingKeys: bea.own,
      detached: true,
      format: 'object',
    })
  ).packets
  const forged = await openpgp.createMessage({ binary: bea.inner('Forged') })
  forged.packets.unshift(signature ?? expect.unreachable())
  const encryptionKeys = await openpgp.readKey({ binaryKey: adasKey })
  expect(await deliver(genuine, genuine)).toEqual(['replayed'])
  expect(await deliver(bea.wrap(await openpgp.encrypt({ message: forged, encryptionKeys })))).toEqual(['bad-signature'])
  expect(await deliver(await bea.unsigned(bea.inner('Unsigned')))).toEqual(['unsigned'])
  expect(await deliver(await bea.signed(bea.inner('For Cy', [], 'cy@relay.test')))).toEqual(['wrong-recipient'])
  expect(await deliver(await bea.say('Next'))).toEqual([])
  expect(await lines()).toEqual(['Next', 'Once'])
})

it('keeps a message that overtakes its sender’s join', async () => {
  const [{ token }, bea] = [await invite(), await sender()]
  await deliver(await bea.request(token))
  await relay.plant(address, [await bea.say('Early')])
  await ada.node.idle()
  expect(await deliver(await bea.join(token))).toEqual([])
  await until(async () => (await lines()).includes('Early'))
  expect(await requests()).toEqual([])
})

it('says why a node without mailboxes makes no phone link', async () => {
  await using bo = await socialNode({ handle: 'bo' })
  expect(await bo.call('invites.create', { phone: true })).toMatchObject({ state: 'open', phoneUnavailable: 'no-mailboxes' })
  await expect(bo.call('delta-chat.pair', {})).rejects.toMatchObject({ code: 'network-off' })
})
