/**
 * The mail route through two relays of Postfix and Dovecot: a message against a bare trip from SMTP to IMAP, the upload for a
 * 5 MB share to a circle of `--size` members, the mails of a burst and of an idle pair, what a second computer adds to them,
 * and memory. With `--older-relays`, the relays state no limit of recipients. Needs root.
 */

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { setTimeout } from 'node:timers/promises'
import { applyStagedRestore } from '../../node-core/account/backup/staged-restore.ts'
import { createMailNetwork } from '../../node-core/adapters/mail/mail-network.ts'
import { createRouter } from '../../node-core/adapters/web/guarded.ts'
import { addressOn } from '../../node-core/contract/mail.ts'
import { x25519Of } from '../../node-core/crypto/x25519.ts'
import { composeMail, MAX_MAIL_BYTES, withSender } from '../../node-core/network/mail/format.ts'
import { connectedToMail, exchanged, mailMachine, mailNode, relaysOnly, until } from '../kit/mail/nodes.ts'
import { mailAuthority, mailRelay, type TestRelay } from '../kit/mail/relay.ts'
import { noisePicture } from '../kit/network/public-network.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { withMessaging } from '../kit/social/messaging.ts'
import { stranger } from '../kit/social/strangers.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { circleWith } from './kit/large-circle.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf } from './kit/served.ts'

const targets = { latency: 2, upload: 2, burstMails: 10, secondComputerMails: 1, megabytes: 45 }
const IDLE_MS = 10_000
/** Longer than the pause between two mails, and than a relay's rate needs. */
const BETWEEN_TRIPS_MS = 1200
const { size, rounds, has } = readOptions({ size: 50, seed: 1, rounds: 9 }, ['no-memory', 'older-relays'])

await using first = await mailRelay()
await using second = await mailRelay()
const relays = [first, second]
const submitted = () => relays.flatMap((relay) => relay.submitted)
const newKey = (): Uint8Array => new Uint8Array(x25519Of(randomBytes(32)).publicKey)
const loginOn = ({ name }: TestRelay) => ({
  host: name,
  address: addressOn(name, randomBytes(5).toString('hex').slice(1)),
  password: 'benchmark',
})

/** Both trips use open connections, and end when the recipient has the content. */
async function messages() {
  await using ada = withMessaging(await mailNode('ada', [first]))
  await using bo = withMessaging(await mailNode('bo', [second]))
  await ada.resolve(await bo.invite())
  const stop = new AbortController()
  const route = createRouter({ names: { addressesOf: async () => [] }, loopback: true })
  const network = createMailNetwork({ route, authorities: (await mailAuthority()).pem })
  const [from, to] = [loginOn(first), loginOn(second)]
  let arrived = (): void => {}
  const inbox = await network.openInbox(to, { maxMailBytes: MAX_MAIL_BYTES, onMail: () => arrived(), onClose() {} }, stop.signal)
  const submission = await network.openSubmission(from, stop.signal)
  const mail = withSender(from.address, composeMail(await network.encrypt(randomBytes(2500), [newKey()]), Date.now()))
  async function bare(uid: number): Promise<void> {
    await Promise.all([new Promise<void>((resolve) => (arrived = resolve)), submission.send([to.address], mail)])
    await inbox.download(uid)
  }
  async function ours(count: number): Promise<void> {
    await ada.send('Hello', bo.did)
    while (bo.received.length < count) await setTimeout(2)
  }
  const trips = { ours: [] as number[], bare: [] as number[] }
  for (let round = 1; round <= rounds + 1; round++) {
    for (const [name, trip] of [
      ['ours', ours],
      ['bare', bare],
    ] as const) {
      const { milliseconds } = await timed(() => trip(round))
      if (round > 1) trips[name].push(rounded(milliseconds))
      await setTimeout(BETWEEN_TRIPS_MS)
    }
  }
  stop.abort()

  const adas = (await ada.delivery.card(ada.did)).mail?.addresses ?? []
  const fromAda = (): number => submitted().filter((one) => adas.includes(one.from)).length
  const before = fromAda()
  for (let index = 0; index < 100; index++) await ada.send(`Message ${index}`, bo.did)
  await until(async () => bo.received.length === rounds + 101)
  const burstMails = fromAda() - before
  for (const node of [bo, ada]) await exchanged(node, relays)
  const settled = submitted().length
  await setTimeout(IDLE_MS)
  return { trips, burstMails, idleMails: submitted().length - settled }
}

/** The mails between two running computers for 100 chat messages and their receipts, when idle, and when the second one quits. */
async function secondComputer(): Promise<{ burst: number; idle: number; atQuit: number }> {
  await using desktop = await mailNode('ada', [first], { settings: { ipfs: false } })
  await using bo = await mailNode('bo', [second])
  const outbound = { dial: relaysOnly, authorities: (await mailAuthority()).pem }
  await using laptop = await socialNode({ outbound, settings: { ipfs: false, stunServers: [] } })
  await bo.call('people.follow', { who: await desktop.invite() })
  await desktop.call('people.follow', { who: await bo.invite() })
  const { pairing, computerLink } = await desktop.call('pairings.create', {})
  for await (const { event, data } of laptop.client().events('nodes.join', { link: computerLink ?? '' }))
    if (event === 'confirm') await desktop.call('pairings.confirm', { pairing, fingerprint: data.fingerprint })
  await laptop.node.replaced
  await laptop.stop()
  await applyStagedRestore(laptop.data, async () => {})
  await laptop.start()
  const { id: chat } = await desktop.call('chats.open', { who: bo.did })
  for (const node of [bo, desktop, { ...laptop.client(desktop.did), node: laptop.node }, desktop]) await exchanged(node, relays)
  const own = (await desktop.delivery.card(desktop.did)).mail?.addresses ?? []
  async function mailsDuring(work: () => Promise<unknown>): Promise<number> {
    const count = (): number => submitted().filter(({ from, to }) => own.includes(from) && to.includes(from)).length
    const before = count()
    await work()
    return count() - before
  }
  async function hasAll(): Promise<boolean> {
    const { items } = await laptop.client(desktop.did).call('chats.messages', { chat, limit: 100 })
    return items.filter(({ delivery }) => delivery?.state === 'delivered').length === 100
  }
  return {
    burst: await mailsDuring(async () => {
      for (let index = 0; index < 100; index++) await desktop.call('chats.send', { chat, text: `Message ${index}` })
      await until(hasAll, 180_000)
    }),
    idle: await mailsDuring(() => setTimeout(2 * IDLE_MS)),
    atQuit: await mailsDuring(() => laptop.node.finishSending()),
  }
}

/** Bytes uploaded for each byte of the picture, over both relays together. Each member has two addresses. */
async function upload(): Promise<number> {
  if (has('older-relays')) for (const { rules } of relays) rules.maxRecipients = undefined
  await using owner = await mailNode('owner', relays)
  const members = Array.from({ length: size }, () => {
    const addresses = relays.map((relay) => {
      const { address, password } = loginOn(relay)
      relay.accounts.set(address, password)
      return address
    })
    return owner.delivery.learn(owner.did, stranger({ mail: { key: newKey(), addresses } }).card.bytes)
  })
  const circle = await circleWith(owner, 'Large', await Promise.all(members))
  const picture = noisePicture(2800)
  const { blob } = await owner.client().upload('shares.add-picture', {}, Readable.from([picture]))
  const before = new Set(submitted())
  await owner.call('shares.create', { pictures: [{ blob }], policy: { circles: [circle] } })
  await until(async () => (await owner.call('delivery.status', {})).onItsWay >= size, 300_000)
  await exchanged(owner, relays)
  return submitted().reduce((sum, mail) => sum + (before.has(mail) ? 0 : mail.text.length), 0) / picture.length
}

/** An author's memory when idle, and at its peak while it sends a share of 29 MB, by mail or else directly. */
async function memory(byMail: boolean): Promise<{ idle: number; peak: number }> {
  async function person(handle: string) {
    const machine = await mailMachine(relays)
    machine.environment['MALLOC_ARENA_MAX'] = '2'
    const node = await userOn(machine, handle, undefined, { mail: byMail })
    if (byMail) await connectedToMail(node, 2)
    return node
  }
  await using author = await person('author')
  await using friend = await person('friend')
  await friend.call('invites.accept', { text: (await author.call('invites.create', {})).link })
  await author.call('network.check', {})
  await setTimeout(IDLE_MS)
  const idle = memoryOf(author.pid()).resident
  await friend.stop()
  for (const { rules } of relays) rules.refusal = '523 Encryption Needed'
  const pictures = []
  for (let index = 0; index < 4; index++) pictures.push(await author.upload('shares.add-picture', {}, noisePicture(4000)))
  const { id } = await author.call('shares.create', { pictures, policy: { people: [friend.did] } })
  // Making the package takes far more memory than sending it, so a new process does the sending.
  await author.stop()
  for (const { rules } of relays) rules.refusal = undefined
  if (!byMail) await friend.start()
  await author.start()
  await until(
    async () => (await author.call('shares.get', { share: id })).delivery?.state === (byMail ? 'on-its-way' : 'delivered'),
    300_000,
  )
  if (!byMail) await friend.download('posts.file', { post: id, index: 3 })
  return { idle: idle / 1e6, peak: memoryOf(author.pid()).most / 1e6 }
}

say('Messages…')
const { trips, burstMails, idleMails } = await messages()
say('A second computer…')
const secondComputerMails = await secondComputer()
say('A share to a circle…')
const uploadRatio = rounded(await upload())
say('Memory…')
const [without, withMail] = has('no-memory') ? [] : [await memory(false), await memory(true)]
const added = without && withMail && { idle: rounded(withMail.idle - without.idle), peak: rounded(withMail.peak - without.peak) }
const [ours, limit] = [median(trips.ours), median(trips.bare)]
printFigures({
  name: 'mail',
  size,
  unit: 'ms',
  ours,
  limit,
  target:
    `≤ ${targets.latency} × a bare trip; a share uploads ≤ ${targets.upload} × its size; ` +
    `100 messages in ≤ ${targets.burstMails} mails, and ≤ ${targets.secondComputerMails} more for a second computer; ` +
    `none when idle; ≤ ${targets.megabytes} MB more memory`,
  ok:
    ours <= targets.latency * limit &&
    uploadRatio <= targets.upload &&
    burstMails <= targets.burstMails &&
    secondComputerMails.burst <= targets.secondComputerMails &&
    idleMails + secondComputerMails.idle === 0 &&
    (!added || Math.max(added.idle, added.peak) <= targets.megabytes),
  details: { trips, uploadRatio, burstMails, idleMails, secondComputerMails, addedMegabytes: added, without, withMail },
})
