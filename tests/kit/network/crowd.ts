/** A crowded IPFS network inside a test internet. */
import { join } from 'node:path'
import type { Internet } from './internet.ts'
import { kuboOn, printed } from './peers.ts'
import { publicNetwork } from './public-network.ts'

export interface CrowdOptions {
  size: number
  address: string
  /** A host that answers nothing. */
  silentAddress: string
  kubos: string[]
}

/** Two kubos as bootstrap peers, a third one, and `size` light DHT servers that come and go. A quarter of those are relays. */
export async function crowdedNetwork(internet: Internet, size: number) {
  await using running = new AsyncDisposableStack()
  const network = running.use(await publicNetwork(internet, 2))
  const kubos = [...network.kubos, running.use(await kuboOn(internet.publicHost()))].map(({ address }) => address)
  const [host, silent] = [internet.publicHost(), internet.publicHost()]
  silent.blockIncoming()
  const options: CrowdOptions = { size, address: host.address, silentAddress: silent.address, kubos }
  await printed(host.start([process.execPath, join(import.meta.dirname, 'crowd.child.ts'), JSON.stringify(options)]), /is ready/)
  const started = running.move()
  return { ...network, [Symbol.asyncDispose]: () => started.disposeAsync() }
}
