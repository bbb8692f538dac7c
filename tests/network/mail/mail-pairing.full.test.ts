/** Adding a computer whose only route to the first one is mail. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { encode } from '@ipld/dag-cbor'
import { expect, it } from 'vitest'
import { applyStagedRestore } from '../../../node-core/account/backup/staged-restore.ts'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { createProxies } from '../../../node-core/adapters/web/proxies.ts'
import { createOutbound } from '../../../node-core/app/network/outbound.ts'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { readSettings } from '../../../node-core/config/config.ts'
import { x25519Of } from '../../../node-core/crypto/x25519.ts'
import { cipherTextIn } from '../../../node-core/network/mail/format.ts'
import { openMailChannel } from '../../../node-core/network/pairing/client.ts'
import { formatComputerLink, parseComputerLink } from '../../../node-core/network/pairing/link.ts'
import { paths } from '../../../node-core/network/pairing/wire.ts'
import { connectedToMail, exchanged, mailMachine, mailNode, relaysOnly, until } from '../../kit/mail/nodes.ts'
import { mailAuthority, mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { LOOPBACK } from '../../kit/network/bare-peer.ts'
import { newInternet } from '../../kit/network/internet.ts'
import type { Machine } from '../../kit/nodes/machine.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { requires, requiresPrograms, setUpWith } from '../../kit/requires.ts'

let relay: TestRelay
setUpWith('mail', async (cleanup) => {
  relay = cleanup.use(await mailRelay())
  relay.rules.rate = { perMinute: 6000, burst: 1000 }
})

type Caller = Pick<SocialNode, 'call'>

const chat = JSON.stringify([
  { role: 'user', content: 'Rye?' },
  { role: 'assistant', content: 'Yes.' },
])
const outbound = async () => ({ dial: relaysOnly, authorities: (await mailAuthority()).pem })
const freshInstall = async () => socialNode({ settings: { deviceName: 'laptop' }, outbound: await outbound() })
const newLink = async (node: SocialNode) => (await node.call('pairings.create', {})).computerLink ?? ''
const states = async (node: SocialNode) => (await node.call('devices.list', {})).items.map(({ state }) => state)
const claimed = async (node: Caller) => (await node.call('pairings.list', {})).items.find(({ device }) => device)
const addressesOf = async (node: SocialNode) => (await node.delivery.card(node.did)).mail?.addresses ?? []

/** Does what `vivim serve` does after a pairing. */
async function restart(laptop: SocialNode): Promise<void> {
  await laptop.node.replaced
  await laptop.stop()
  await applyStagedRestore(laptop.data, async () => {})
  await laptop.start()
}

/** Does what the user does on both computers. */
async function join(
  first: SocialNode,
  second: SocialNode,
  link: string,
  ending?: 'refuse' | 'leave' | 'interrupt',
): Promise<void> {
  for await (const { event, data } of second.client().events('nodes.join', { link })) {
    if (event === 'copying' && data.events > 0 && ending === 'interrupt') return
    if (event !== 'confirm') continue
    if (ending === 'leave') return
    const pairing = (await claimed(first))?.pairing
    if (pairing && ending === 'refuse') await first.call('pairings.cancel', { pairing })
    else if (pairing) await first.call('pairings.confirm', { pairing, fingerprint: data.fingerprint })
  }
}

async function quit(node: SocialNode): Promise<void> {
  await node.node.finishSending()
  await node.stop()
  await relay.drained()
}

/** Both computers are running. The friend is off while each message is read, so nobody can ask him for a new copy. */
async function readsAfterEachSwitch(desktop: SocialNode, laptop: SocialNode): Promise<void> {
  const { did } = desktop
  await using bo = await mailNode('bo', [relay])
  await bo.call('invites.accept', { text: (await desktop.call('invites.create', {})).link })
  await until(async () => (await bo.call('people.get', { person: did })).follower === 'accepted')
  const { id: chat } = await bo.call('chats.open', { who: did })
  await bo.call('chats.send', { chat, text: 'Hello' })
  await until(async () => (await bo.call('chats.messages', { chat })).items[0]?.delivery?.state === 'delivered')
  for (const node of [laptop, desktop]) await quit(node)
  for (const [text, computer] of Object.entries({ One: laptop, Two: desktop })) {
    if (computer === desktop) await bo.start()
    await exchanged(bo, [relay])
    await bo.call('chats.send', { chat, text })
    await exchanged(bo, [relay])
    await quit(bo)
    await computer.start()
    const { call } = computer.client(did)
    await call('delivery.set-home', {})
    await until(async () => (await call('chats.messages', { chat })).items[0]?.text === text)
    await quit(computer)
  }
}

it.concurrent('resumes an interrupted copy as the same device, fetches the library once both computers are on, and reads chats after a switch', async () => {
  await using desktop = await mailNode('ada', [relay], { settings: { p2pListen: [LOOPBACK] } })
  await using laptop = await freshInstall()
  // This also keeps the laptop out of internet mode, which would use the local network.
  await changeSettings(laptop.data, { p2pListen: [LOOPBACK] })
  await desktop.client().upload('imports.upload', { name: 'chat.json' }, Readable.from([Buffer.from(chat)]))
  await until(async () => (await desktop.call('status.get', {})).account.conversations === 1)
  // Together they need more than one mail.
  for (let count = 0; count < 12; count++) await desktop.call('notes.create', { text: 'Sourdough '.repeat(9900) })
  const { id } = await desktop.call('shares.create', {
    comment: 'Sourdough post',
    policy: { circles: [(await desktop.call('circles.create', { name: 'Bakers' })).id] },
  })

  const link = await newLink(desktop)
  await join(desktop, laptop, link, 'interrupt')
  await desktop.stop()
  await desktop.start()
  await connectedToMail(desktop, 1)
  expect(await states(desktop)).toEqual(['active', 'invited'])
  await expect(join(desktop, laptop, link)).rejects.toMatchObject({ code: 'pairing-invalid' })
  await join(desktop, laptop, await newLink(desktop))
  expect(await states(desktop)).toEqual(['active', 'active'])
  const mailboxes = await addressesOf(desktop)
  await desktop.stop()

  await restart(laptop)
  const { call } = laptop.client(desktop.did)
  expect(laptop.node.accounts).toEqual([desktop.did])
  expect((await call('notes.list', {})).items).toHaveLength(12)
  expect(JSON.stringify(await call('posts.open', { post: id }))).toContain('Sourdough post')
  expect((await call('status.get', {})).account).toMatchObject({ conversations: 0, incomplete: true })
  expect(readSettings(laptop.data)).toMatchObject({ mail: true, mailRelays: [relay.name] })
  await connectedToMail({ call }, 1)
  expect((await call('mail.status', {})).relays.map(({ address }) => address)).toEqual(mailboxes)
  // Imported content is never mailed, and its absence is no damage.
  const verified = await Array.fromAsync(laptop.client(desktop.did).events('doctor.verify', {}))
  expect(verified.at(-1)).toMatchObject({ event: 'done', data: { problems: 0 } })
  // The desktop returns on another port, so only mail can bring the two together.
  await desktop.start()
  await until(async () => !(await call('status.get', {})).account.incomplete)
  expect((await call('conversations.list', {})).items).toHaveLength(1)
  await until(async () => (await call('feed.list', {})).items[0]?.id === id)

  const senders = relay.submitted.filter(({ to }) => to.some((one) => mailboxes.includes(one))).map(({ from }) => from)
  expect(new Set(senders).difference(new Set(mailboxes)).size).toBe(1)
  const inLink = Buffer.from(link.split('/').at(-1) ?? '', 'base64url')
  expect([...relay.accounts.values()].filter((password) => inLink.includes(password))).toEqual([])
  const seen = Buffer.concat(relay.submitted.flatMap(({ text }) => cipherTextIn(Buffer.from(text, 'latin1')) ?? []))
  expect(['Sourdough', desktop.did, 'laptop'].filter((secret) => seen.includes(secret))).toEqual([])
  await readsAfterEachSwitch(desktop, laptop)
  expect([...desktop.errors, ...laptop.errors]).toEqual([])
}, 300_000)

it.concurrent('adds no device for a refused number, a cancelled request, or a used or damaged link', async () => {
  await using desktop = await mailNode('ada', [relay])
  await using laptop = await freshInstall()
  await using other = await freshInstall()
  const link = await newLink(desktop)
  await expect(join(desktop, laptop, link.slice(0, -9))).rejects.toMatchObject({ code: 'bad-request' })
  await expect(join(desktop, laptop, link, 'refuse')).rejects.toMatchObject({ code: 'forbidden' })
  await expect(join(desktop, other, link)).rejects.toMatchObject({ code: 'pairing-invalid' })
  await join(desktop, laptop, await newLink(desktop), 'leave')
  await until(async () => !(await claimed(desktop)))
  expect([await states(desktop), readSettings(laptop.data)]).toEqual([['active'], {}])

  // A computer with another account does not use up the link.
  const open = await newLink(desktop)
  await expect(Array.fromAsync(other.client().events('nodes.add', { url: open }))).rejects.toMatchObject({
    code: 'other-account',
  })
  expect((await desktop.call('pairings.list', {})).items).toMatchObject([{ computerLink: open }])
}, 180_000)

it.concurrent('never replaces an account that holds data, and replaces a bare profile only when asked to', async () => {
  const tryOn = (node: SocialNode, discardProfile: boolean) =>
    Array.fromAsync(node.client().events('nodes.join', { link: 'vivim://pair/x', discardProfile })).catch(({ code }) => code)
  await using named = await mailNode('bo', [relay])
  expect([await tryOn(named, false), await tryOn(named, true)]).toEqual(['store-exists', 'bad-request'])
  await named.call('circles.create', { name: 'Bakers' })
  expect(await tryOn(named, true)).toBe('store-exists')

  await using laptop = await socialNode()
  const { pairing, link } = await named.call('pairings.create', {})
  async function writeDuringCopy(): Promise<void> {
    for await (const { event, data } of laptop.client().events('nodes.join', { link: named.url + link })) {
      if (event !== 'confirm') continue
      await laptop.call('notes.create', { text: 'Keep me' })
      await named.call('pairings.confirm', { pairing, fingerprint: data.fingerprint })
    }
  }
  await expect(writeDuringCopy()).rejects.toMatchObject({ code: 'store-exists' })
}, 180_000)

it.concurrent('refuses an expired link, revokes a computer that abandoned its copy, and lets it start again', async () => {
  let offset = -2 * 3_600_000
  await using desktop = await mailNode('ada', [relay], { clock: { ...systemClock, now: () => Date.now() + offset } })
  await using laptop = await freshInstall()
  const expired = await newLink(desktop)
  offset += 11 * 60_000
  await expect(join(desktop, laptop, expired)).rejects.toMatchObject({ code: 'pairing-invalid' })
  offset = 0
  await join(desktop, laptop, await newLink(desktop), 'interrupt')
  await desktop.stop()
  offset = 61 * 60_000
  await desktop.start()
  await until(async () => (await states(desktop))[1] === 'revoked')
  offset = 0
  await join(desktop, laptop, desktop.url + (await desktop.call('pairings.create', {})).link)
  expect(await states(desktop)).toEqual(['active', 'revoked', 'active'])
}, 180_000)

it.concurrent('asks again after a lost mail, gives an unapproved holder of the link no data, and ignores others', async () => {
  await using desktop = await mailNode('ada', [relay])
  const { config } = desktop.context
  const network = createOutbound(config, createProxies(config), () => null, await outbound()).mail
  const { signal } = new AbortController()
  const open = (text: string, silences: number[]) =>
    openMailChannel(
      text,
      { network, clock: systemClock, random: systemRandom, seed: randomBytes(32), isNew: true, silences },
      signal,
    )
  const link = parseComputerLink(await newLink(desktop))
  let fromDesktop = 0
  relay.rules.forward = (mail) => (link.mail.addresses.includes(mail.from) && ++fromDesktop === 1 ? [] : [mail])

  // A friend knows the mailboxes and their key, but not the key in the link.
  await using friend = await open(formatComputerLink({ ...link, key: x25519Of(randomBytes(32)).publicKey }), [3000])
  await expect(friend.peer.post(paths.claim, '{}', signal)).rejects.toMatchObject({ code: 'unavailable' })
  expect(fromDesktop).toBe(0)

  await using holder = await open(formatComputerLink(link), [2000, 10_000, 60_000])
  const { ask } = holder.peer.transport(async () => 'none')
  expect((await holder.peer.post('/api/v1/pairings', '{}', signal)).status).toBe(404)
  expect((await ask(paths.exchange, encode({}), signal)).status).toBe(401)
}, 180_000)

it.concurrent('authorizes a revoked computer again, and keeps what was written on it', async () => {
  await using desktop = await mailNode('ada', [relay])
  await using laptop = await freshInstall()
  await join(desktop, laptop, await newLink(desktop))
  await restart(laptop)
  const own = laptop.client(desktop.did)
  await connectedToMail(own, 1)
  const before = await addressesOf(desktop)
  await desktop.call('devices.revoke', { device: (await own.call('account.get', {})).device.did })
  await own.call('notes.create', { text: 'Found again' })
  await until(async () => !before.includes((await addressesOf(desktop))[0] ?? ''))
  await connectedToMail(desktop, 1)
  await until(async () => (await own.call('delivery.status', {})).revoked === true)

  for await (const { event, data } of own.events('nodes.add', { url: await newLink(desktop), changes: 'bring' }))
    if (event === 'confirm')
      await desktop.call('pairings.confirm', { pairing: (await claimed(desktop))?.pairing ?? '', fingerprint: data.fingerprint })
  expect(await states(desktop)).toEqual(['active', 'revoked', 'active'])
  expect((await desktop.call('notes.list', {})).items).toMatchObject([{ text: 'Found again' }])
  expect((await own.call('delivery.status', {})).revoked).toBeUndefined()
}, 180_000)

/** Gives the link to “vivim device add-node”, and returns the account that the machine then opens. */
async function addByCommand(first: Caller, machine: Machine, link: string): Promise<string> {
  const adding = machine.done(['device', 'add-node', link])
  await Promise.race([adding, until(async () => (await claimed(first)) !== undefined)])
  const { pairing = '', device } = (await claimed(first)) ?? {}
  await first.call('pairings.confirm', { pairing, fingerprint: device?.fingerprint ?? '' })
  await adding
  return (await machine.done(['status', '--json'])).json().status.account.did
}

it.concurrent('pairs an empty data directory from the command line, and warns that a backup or export there lacks the library', async () => {
  await using desktop = await mailNode('ada', [relay])
  await using machine = await mailMachine([relay])
  await desktop.client().upload('imports.upload', { name: 'chat.json' }, Readable.from([Buffer.from(chat)]))
  await until(async () => (await desktop.call('status.get', {})).account.conversations === 1)
  await changeSettings(machine.data, { allowLoopbackPeers: true })
  expect(await addByCommand(desktop, machine, await newLink(desktop))).toBe(desktop.did)
  expect((await machine.done(['backup', 'first.backup'])).stderr).toContain('still on your other computer')
  const exported = await machine.done(['export', 'first.zip', '--json'])
  expect(exported.stderr).toContain('still on your other computer')
  expect(exported.json()).toMatchObject({ incomplete: true })
}, 180_000)

it.concurrent('pairs a running fresh install behind a symmetric NAT, and brings the library through TURN', async (test) => {
  for (const requirement of ['network', 'nat'] as const) await requires(test, requirement)
  requiresPrograms(test, 'turnserver')
  await using internet = newInternet()
  await using far = await mailRelay({ host: internet.publicHost(), turn: true })
  const inNewHome = () => mailMachine([far], internet.home('symmetric').host())
  await using desktop = await userOn(await inNewHome(), 'ada', [], { network: 'internet', portMapping: false, mail: true })
  await desktop.upload('imports.upload', { name: 'chat.json' }, Buffer.from(chat))
  await using laptop = await inNewHome()
  await laptop.serve()
  const [link = ''] = /^vivim:\S+/m.exec((await desktop.machine.done(['pair'])).stdout) ?? []
  expect(await addByCommand(desktop, laptop, link)).toBe(desktop.did)
  const { call } = socketClient(socketOf(laptop), undefined)
  await until(async () => (await call('status.get', {})).account.conversations === 1)
}, 240_000)
