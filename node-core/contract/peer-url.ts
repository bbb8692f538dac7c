/** The address of a node that has no URL: `p2p://PEER_ID?via=MULTIADDR&via=…`. */
import { peerId } from './multiaddr.ts'

export const peerUrlOf = (id: string, addresses: readonly string[]): string =>
  `p2p://${id}${addresses.map((address, index) => `${index === 0 ? '?' : '&'}via=${address}`).join('')}`

export function parsePeerUrl(text: string): { id: string; addresses: string[] } | undefined {
  if (!text.startsWith('p2p://') || !URL.canParse(text)) return undefined
  const { host: id, searchParams } = new URL(text)
  const addresses = searchParams.getAll('via')
  const valid =
    peerId.safeParse(id).success && addresses.length <= 16 && addresses.every((one) => /^\/[\w/.:-]{1,400}$/.test(one))
  return valid ? { id, addresses } : undefined
}
