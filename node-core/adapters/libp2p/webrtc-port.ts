/** The native webrtc-direct listener cannot reliably bind a port twice in one process. */
const used = new Set<string>()

/** Returns `address`, but with a free port instead if it is a webrtc-direct address that this process has listened on. */
export function withUnusedWebRtcPort(address: string): string {
  if (!address.endsWith('/webrtc-direct')) return address
  if (used.has(address)) return address.replace(/\/udp\/\d+\//, '/udp/0/')
  used.add(address)
  return address
}
