/** A stand-in for the public IPFS network and STUN servers, inside a test internet, and people at home who use it. */
import { randomBytes } from 'node:crypto'
import { crc32, deflateSync } from 'node:zlib'
import { overInternet } from '../../../node-core/contract/api/network.ts'
import { newMachine } from '../nodes/machine.ts'
import { type ProcessNode, userOn } from '../nodes/process-node.ts'
import type { Host, Internet } from './internet.ts'
import { eventually, kuboOn, stunOn } from './peers.ts'

/** Runs kubo at its default relay limits. `settings` replace every public address. */
export async function publicNetwork(internet: Internet, relays = 1) {
  const running = new AsyncDisposableStack()
  const stun = internet.publicHost()
  stunOn(stun)
  const kubos = await Promise.all(Array.from({ length: relays }, async () => running.use(await kuboOn(internet.publicHost()))))
  const settings = { ipfsBootstrap: kubos.map(({ address }) => address), stunServers: [`${stun.address}:3478`] }
  return {
    kubos,
    settings,
    /** A fresh node whose user has chosen “Connect over the internet”. */
    async connected(host: Host, handle: string): Promise<ProcessNode> {
      await using onFailure = new AsyncDisposableStack()
      const node = onFailure.use(await userOn(await newMachine(host), handle, [], settings))
      await node.call('network.configure', overInternet)
      await eventually(() => node.call('network.status', {})).toMatchObject({ reach: 'internet' })
      onFailure.move()
      return node
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  }
}

/** A PNG of noise, 600 pixels wide. 600 rows take just over 1 MB. */
export function noisePicture(height = 600): Buffer {
  function chunk(type: string, data: Buffer): Buffer {
    const bytes = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)])
    bytes.writeUInt32BE(data.length)
    bytes.writeUInt32BE(crc32(bytes.subarray(4, -4)), bytes.length - 4)
    return bytes
  }
  const rows = Array.from({ length: height }, () => Buffer.concat([Buffer.of(0), randomBytes(1800)]))
  return Buffer.concat([
    Buffer.from('89504e470d0a1a0a', 'hex'),
    chunk('IHDR', Buffer.from(`00000258${height.toString(16).padStart(8, '0')}0802000000`, 'hex')),
    chunk('IDAT', deflateSync(Buffer.concat(rows))),
    chunk('IEND', Buffer.alloc(0)),
  ])
}
