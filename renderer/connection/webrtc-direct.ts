/**
 * Version 1 of webrtc-direct replaces the ICE credentials in the browser's own offer, which Chrome plans to forbid. js-libp2p
 * does not have version 2, which needs no such change.
 */
const CREDENTIAL = 'libp2p+webrtc+v1/0123456789abcdef'
let isAllowed: Promise<boolean> | undefined

async function tryReplacingCredentials(): Promise<boolean> {
  // With this policy and no servers, nothing is sent.
  const connection = new RTCPeerConnection({ iceTransportPolicy: 'relay' })
  try {
    connection.createDataChannel('')
    const { sdp = '' } = await connection.createOffer()
    await connection.setLocalDescription({ type: 'offer', sdp: sdp.replace(/^(a=ice-(?:ufrag|pwd):)\S+/gm, `$1${CREDENTIAL}`) })
    return connection.localDescription?.sdp.includes(CREDENTIAL) ?? false
  } finally {
    connection.close()
  }
}

/** Leaves out the webrtc-direct addresses if this browser cannot dial them. */
export async function dialableHere(addresses: readonly string[]): Promise<readonly string[]> {
  const others = addresses.filter((address) => !address.includes('/webrtc-direct/'))
  if (others.length === addresses.length) return addresses
  isAllowed ??= tryReplacingCredentials().catch(() => false)
  return (await isAllowed) ? addresses : others
}
