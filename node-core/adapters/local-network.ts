import { createSocket } from 'node:dgram'

/** An mDNS query without questions, which nobody answers. */
const EMPTY_QUERY = Buffer.alloc(12)

/** Since macOS 15, a program outside Terminal may be denied the local network without a prompt. Its packets then have no route. */
export async function isLocalNetworkDenied(): Promise<boolean> {
  if (process.platform !== 'darwin') return false
  await using socket = createSocket('udp4')
  const error = await new Promise<NodeJS.ErrnoException | null>((resolve) =>
    socket.on('error', resolve).send(EMPTY_QUERY, 5353, '224.0.0.251', resolve),
  )
  return error?.code === 'EHOSTUNREACH'
}
