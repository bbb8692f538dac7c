/**
 * The CPU time of an idle hour with 300 contacts, of whom 250 are offline, against one with 10 who are online. Each contact has a
 * chat, and a post waits in the mailbox of each who is offline. With `--no-mailbox` it waits on the node and is retried.
 * Time is simulated. The online contacts answer in this thread and start nothing, so the figure includes their answers.
 */
import { rmSync } from 'node:fs'
import { VivimError } from '../../node-core/contract/errors.ts'
import { timers } from '../kit/clock.ts'
import { Machine, type Surroundings } from '../network/simulator/machine.ts'
import { newFolder } from '../network/simulator/world.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds, has } = readOptions({ size: 300, seed: 1, rounds: 3 }, ['no-mailbox'])
const FEW = 10
const TARGET = 3
const STEP_MS = 1000
/** Retries have reached their longest interval by then. */
const SETTLING_HOURS = 3

async function idleHour(contacts: number, offline: number): Promise<number> {
  say(`Adding ${contacts} contacts…`)
  const folder = newFolder()
  const time = timers()
  const machines: Machine[] = []
  let now = Date.now()
  const find = (did: string) => machines.find((machine) => machine.did === did)?.node
  const connect: Surroundings['connect'] = (_, { delivery }) => {
    delivery.setMode('lan')
    delivery.addTransport({
      name: 'direct',
      reaches: () => true,
      send: ({ account }, envelope) =>
        find(account)?.delivery.receive(envelope) ?? Promise.reject(new VivimError('peer-unreachable')),
    })
    delivery.addTransport({ name: 'mailbox', mailbox: true, reaches: () => !has('no-mailbox'), send: async () => undefined })
    delivery.extend({ resolve: async (did) => (await find(did)?.delivery.card(did))?.bytes })
  }
  async function start(handle: string, after: Surroundings['after']): Promise<Machine> {
    const machine = new Machine(handle, { folder, now: () => now, after, connect })
    machines.push(machine)
    await machine.start()
    await machine.call('profile.set', { handle })
    return machine
  }
  const user = await start('user', time.after)
  for (let n = 0; n < contacts; n++) {
    const contact = await start(`contact${n}`, () => () => {})
    await user.call('people.follow', { who: (await contact.call('delivery.invite', {})).link })
    await contact.call('people.follow', { who: user.did })
    await user.call('chats.send', { chat: (await user.call('chats.open', { who: contact.did })).id, text: 'Hello' })
    for (let turn = 0; turn < 4; turn++) for (const { node } of [user, contact]) await node?.idle()
    if (n < offline) await contact.stop()
  }
  await user.call('shares.create', { comment: 'Hello, everyone', policy: { public: true } })

  say('Idling…')
  const hours: number[] = []
  for (let hour = 0; hour < SETTLING_HOURS + rounds; hour++) {
    const before = process.cpuUsage()
    for (let passed = 0; passed < 3_600_000; passed += STEP_MS) {
      now += STEP_MS
      time.advance(STEP_MS)
      await user.node?.idle()
    }
    const { user: own, system } = process.cpuUsage(before)
    hours.push((own + system) / 1000)
  }
  for (const machine of machines) await machine.stop()
  rmSync(folder, { recursive: true })
  return median(hours.slice(SETTLING_HOURS))
}

const offline = Math.floor((size * 5) / 6)
const limit = await idleHour(FEW, 0)
const ours = await idleHour(size, offline)
printFigures({
  name: 'idle-contacts',
  size,
  ours,
  limit,
  unit: 'ms of CPU in an idle hour (median)',
  target: `at most ${TARGET}× that with ${FEW} contacts`,
  ok: ours <= TARGET * limit,
  details: { offline, percentOfOneCore: rounded(ours / 36_000) },
})
