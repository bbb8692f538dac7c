/**
 * A node's CPU time in an idle hour with 300 contacts, of whom 250 are offline, against one with 10 who are online. Each contact
 * has a chat, and a post waits in the mailbox of each who is offline. With `--no-mailbox` it waits on the node and is retried.
 * The contacts run in another process, and those who are online both start and answer comparisons. Time is simulated and there
 * are no sockets, so neither figure includes the cost of keeping connections open.
 * With `--hosted`, all contacts are online on 10 hosts, and the node also holds a poll open at each, over real TLS sockets.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { joinNetwork } from './kit/idle-network.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds, has } = readOptions({ size: 300, seed: 1, rounds: 3 }, ['no-mailbox', 'hosted'])
const FEW = 10
const HOSTS = 10
const TARGET = 3
const HOUR = 3_600_000
const ADDED_AT_ONCE = 10
/** The contacts' timers run in long steps, which saves time that is not measured. */
const CONTACTS_STEP_MS = HOUR / 4
/** Retries have reached their longest interval by then. */
const SETTLING_HOURS = 3

let polls = 0
await using cleanup = new AsyncDisposableStack()

/** Returns a function that lets an hour pass, and gives its CPU time. */
async function nodeWith(contacts: number, offline: number, isHosted = false): Promise<() => Promise<number>> {
  say(`Adding ${contacts} contacts…`)
  const child = fork(new URL('kit/idle-contacts.child.ts', import.meta.url), { serialization: 'advanced' })
  cleanup.defer(() => child.disconnect())
  await once(child, 'message')
  const network = cleanup.use(joinNetwork(child, !has('no-mailbox')))
  const { local, remote } = network
  const user = network.machineOf((await local.add('user', isHosted ? { hostsPort: await remote('startHosts') } : {})).did)
  async function befriend(n: number) {
    const { did, link } = await remote(
      'add',
      `contact${n}`,
      isHosted ? { url: `https://good.example:${1000 + (n % HOSTS)}` } : {},
    )
    await local.follow(user.did, link)
    await remote('follow', did, user.did)
    return did
  }
  async function deliverAll(): Promise<void> {
    for (let turn = 0; turn < 4; turn++) await Promise.all([local.wait(0), remote('wait', 0)])
  }
  for (let first = 0; first < contacts; first += ADDED_AT_ONCE) {
    const added = await Promise.all(
      Array.from({ length: Math.min(ADDED_AT_ONCE, contacts - first) }, (_, n) => befriend(first + n)),
    )
    await deliverAll()
    for (const who of added) await user.call('chats.send', { chat: (await user.call('chats.open', { who })).id, text: 'Hello' })
    await deliverAll()
    for (const did of added.slice(0, Math.max(0, offline - first))) {
      network.offline.add(did)
      await remote('stop', did)
    }
  }
  await user.call('shares.create', { comment: 'Hello, everyone', policy: { public: true } })
  return async () => {
    const before = process.cpuUsage()
    // Fixed steps would add the same cost to both figures, and so lower their ratio.
    for (let passed = 0; passed < HOUR;) {
      const step = Math.min(Math.max(1, Math.ceil(network.untilNext())), CONTACTS_STEP_MS - (passed % CONTACTS_STEP_MS))
      await local.wait(step)
      passed += step
      if (passed % CONTACTS_STEP_MS !== 0) continue
      await remote('wait', 0)
      if (isHosted) polls = await remote('passOnHosts', CONTACTS_STEP_MS)
    }
    const { user: own, system } = process.cpuUsage(before)
    return (own + system) / 1000
  }
}

const offline = has('hosted') ? 0 : Math.floor((size * 5) / 6)
const few = await nodeWith(FEW, 0)
const many = await nodeWith(size, offline, has('hosted'))
say('Idling…')
const hours: { few: number; many: number }[] = []
for (let hour = 0; hour < SETTLING_HOURS + rounds; hour++) hours.push({ few: await few(), many: await many() })
const measured = hours.slice(SETTLING_HOURS)
const [ours, limit] = [median(measured.map((hour) => hour.many)), median(measured.map((hour) => hour.few))]
printFigures({
  name: 'idle-contacts',
  size,
  ours,
  limit,
  unit: 'ms of CPU in an idle hour (median)',
  target: `at most ${TARGET}× that with ${FEW} contacts`,
  ok: ours <= TARGET * limit,
  details: { offline, polls, percentOfOneCore: rounded(ours / 36_000) },
})
