/**
 * An idle node among `--size` servers of the IPFS DHT, beside one that knows a single kubo. Each of `--rounds` is a minute of
 * measuring, after one minute to settle. The peer refreshes its nearest servers within every five minutes, so use at least five
 * rounds. Needs root, for network namespaces.
 */
import { setTimeout } from 'node:timers/promises'
import { changeSettings } from '../../node-core/config/change-settings.ts'
import { crowdedNetwork } from '../kit/network/crowd.ts'
import { newInternet } from '../kit/network/internet.ts'
import { publicNetwork } from '../kit/network/public-network.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { printFigures, rounded } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf } from './kit/served.ts'
import { processorTime } from './kit/stored.ts'

const MINUTE = 60_000
const targets = { connections: 60, cpu: 2, memory: 1.2 }
const { size, rounds } = readOptions({ size: 400, seed: 1, rounds: 10 })

await using internet = newInternet()
await using quiet = await publicNetwork(internet)
await using crowded = await crowdedNetwork(internet, size)

async function measure({ settings }: typeof quiet) {
  const machine = await newMachine(internet.home().host())
  machine.environment['MALLOC_ARENA_MAX'] = '2'
  await changeSettings(machine.data, { ...settings, network: 'internet', ipfs: true })
  await using node = await userOn(machine, 'bench', [])
  await setTimeout(MINUTE)
  const before = processorTime(node.pid())
  let connections = 0
  for (let round = 0; round < rounds; round++) {
    await setTimeout(MINUTE)
    const { peers, reach } = await node.call('network.status', {})
    if (reach !== 'internet') throw new Error('The node holds no relay.')
    connections = Math.max(connections, peers)
  }
  return {
    connections,
    cpuMsPerMinute: rounded(((processorTime(node.pid()) - before) * 1000) / rounds),
    megabytes: rounded(memoryOf(node.pid()).resident / 1e6),
  }
}

const [crowd, single] = await Promise.all([measure(crowded), measure(quiet)])
const ratios = { cpu: rounded(crowd.cpuMsPerMinute / single.cpuMsPerMinute), memory: rounded(crowd.megabytes / single.megabytes) }
printFigures({
  name: 'peer-crowd',
  size,
  unit: 'ms of CPU a minute',
  ours: crowd.cpuMsPerMinute,
  limit: single.cpuMsPerMinute,
  target: `≤ ${targets.connections} connections; CPU ≤ ${targets.cpu}× and memory ≤ ${targets.memory}× those beside one kubo`,
  ok: crowd.connections <= targets.connections && ratios.cpu <= targets.cpu && ratios.memory <= targets.memory,
  details: { crowd, single, ratios },
})
