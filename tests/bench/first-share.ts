/**
 * From pasting an invite to reading a share, between two fresh nodes behind NATs: through a public relay (kubo at its
 * default limits), beside a configured VIVIM relay. Also idle memory with everything on. Needs root, kubo and coturn.
 */
import { setTimeout } from 'node:timers/promises'
import { changeSettings } from '../../node-core/config/change-settings.ts'
import { overInternet } from '../../node-core/contract/api/network.ts'
import { newInternet } from '../kit/network/internet.ts'
import { relayOn } from '../kit/network/peers.ts'
import { publicNetwork } from '../kit/network/public-network.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf } from './kit/served.ts'

const IDLE_MS = 10_000
const targets = { ratio: 3, megabytes: 290 }
const { rounds } = readOptions({ size: 1, seed: 1, rounds: 3 })

async function until(isDone: () => Promise<boolean>): Promise<void> {
  for (const deadline = performance.now() + 60_000; !(await isDone()); await setTimeout(20))
    if (performance.now() > deadline) throw new Error('Nothing arrived within a minute.')
}

await using internet = newInternet()
await using network = await publicNetwork(internet)
await using relay = await relayOn(internet.publicHost())
const routes = { ipfs: overInternet, relay: { mode: 'internet' as const, relays: [relay.address] } }

async function person(handle: string, route: keyof typeof routes) {
  const machine = await newMachine({ place: internet.home().host().place })
  machine.environment['MALLOC_ARENA_MAX'] = '2'
  await changeSettings(machine.data, network.settings)
  const node = await userOn(machine, handle, [])
  await node.call('network.configure', routes[route])
  await until(async () => (await node.call('network.status', {})).reach === 'internet')
  return node
}

const milliseconds = { ipfs: [] as number[], relay: [] as number[] }
let idleMegabytes = 0
for (let round = 1; round <= rounds; round++)
  for (const route of ['relay', 'ipfs'] as const) {
    await using ada = await person('ada', route)
    await using bo = await person('bo', route)
    const { id } = await ada.call('library.capture', { text: 'Sourdough needs patience' })
    const { link } = await ada.call('invites.create', {})
    const time = await timed(async () => {
      await bo.call('invites.accept', { text: link })
      await ada.call('shares.create', { items: [id], policy: { people: [bo.did] } })
      await until(async () => JSON.stringify(await bo.call('feed.list', {})).includes('Sourdough needs patience'))
    })
    milliseconds[route].push(rounded(time.milliseconds))
    if (round < rounds || route === 'relay') continue
    await setTimeout(IDLE_MS)
    idleMegabytes = rounded(Math.max(...[ada, bo].map((node) => memoryOf(node.pid()).resident)) / 1e6)
  }
const [ours, limit] = [median(milliseconds.ipfs), median(milliseconds.relay)]
printFigures({
  name: 'first-share',
  size: 0,
  unit: 'ms',
  ours,
  limit,
  target: `≤ ${targets.ratio} × the time through a VIVIM relay; ≤ ${targets.megabytes} MB resident when idle`,
  ok: ours <= targets.ratio * limit && idleMegabytes <= targets.megabytes,
  details: { milliseconds, idleMegabytes },
})
