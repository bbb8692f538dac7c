/**
 * Signs and verifies the DTLS fingerprints of a session description. A browser connects only to a certificate that the
 * description names, so a verified description ties the media to the account.
 */
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import { fingerprintStatement } from './messages.ts'

const MAX_FINGERPRINTS = 8
const FINGERPRINT_LINE = /^a=fingerprint:(sha-(?:256|384|512)) ((?:[0-9A-F]{2}:){31,63}[0-9A-F]{2})$/i

interface Description {
  id: string
  type: 'offer' | 'answer'
  sdp: string
}

/** Any line that a lenient parser might read as a key must be a strong fingerprint. Error: `bad-request`. */
function fingerprintsOf(sdp: string): string[] {
  const keyLines = sdp.split(/[\r\n]+/).filter((line) => /^\s*a\s*=\s*(fingerprint|crypto)/i.test(line))
  const found = keyLines.map((line) => {
    const [, hash, value] = FINGERPRINT_LINE.exec(line) ?? []
    if (!hash || !value) throw new VivimError('bad-request', 'The SDP may only use DTLS fingerprints of SHA-256 or stronger.')
    return `${hash.toLowerCase()} ${value.toUpperCase()}`
  })
  const unique = [...new Set(found)].sort()
  if (unique.length === 0 || unique.length > MAX_FINGERPRINTS)
    throw new VivimError('bad-request', `The SDP must have 1 to ${MAX_FINGERPRINTS} DTLS fingerprints.`)
  return unique
}

export const signFingerprints = (
  delivery: Pick<Delivery, 'sign' | 'verify'>,
  account: Did,
  to: Did,
  { id, type, sdp }: Description,
) => delivery.sign(account, fingerprintStatement, { id, to, type, fingerprints: fingerprintsOf(sdp) })

/** Returns the fingerprints. Errors: `bad-request`, `proof-invalid`. */
export async function verifyFingerprints(
  delivery: Pick<Delivery, 'sign' | 'verify'>,
  account: Did,
  from: Did,
  { id, type, sdp, proof }: Description & { proof: Uint8Array },
): Promise<string[]> {
  const fingerprints = fingerprintsOf(sdp)
  const { from: signer, body } = await delivery.verify(account, fingerprintStatement, proof)
  const forThisCall = signer === from && body.to === account && body.id === id && body.type === type
  if (!forThisCall || body.fingerprints.join() !== fingerprints.join())
    throw new VivimError('proof-invalid', 'The DTLS fingerprints were not signed for this call.')
  return fingerprints
}
