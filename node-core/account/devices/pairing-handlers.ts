/** Handlers for `contract/api/pairings.ts`. */
import { decode } from '@ipld/dag-cbor'
import type { pairings as methods, Pairing } from '../../contract/api/pairings.ts'
import { VivimError } from '../../contract/errors.ts'
import { capabilities, type Grant, grantSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers, Output } from '../../contract/method.ts'
import { canHaveFullAccess } from '../../contract/pairing.ts'
import { hpkeSeal } from '../../crypto/hpke.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import type { Grants } from './grants.ts'
import type { Claim, OpenPairing, Pairings } from './pairings.ts'

/** By default a paired device has full library access but cannot authorize other devices. */
const defaultCapabilities = ['read', 'write', 'share'] as const

export type ReachableAddresses = Pick<Output<(typeof methods)['pairings.list']>, 'addresses' | 'adapters' | 'certificate'>

export interface PairingDeps {
  pairings: Pairings
  /** The node's own DID. */
  instance: Did
  authorize: Grants['authorize']
  /** The X25519 public key for which the account's backups are encrypted. */
  recoveryOf(account: Did): Promise<Uint8Array | undefined>
  /** This node's URLs, best first, and the page that serves its root certificate. */
  reached(): ReachableAddresses
  computerLink(account: Did, secret: string, expires: number): Promise<string | null>
}

export function pairingHandlers({
  pairings,
  instance,
  authorize,
  recoveryOf,
  reached,
  computerLink,
}: PairingDeps): Handlers<typeof methods> {
  const itemOf = async ({ id, account, expires, secret, code, claim, homeServer, restore }: OpenPairing): Promise<Pairing> => ({
    pairing: id,
    expiresAt: expires,
    link: secret === undefined ? null : `/#pair=${secret}`,
    computerLink: secret === undefined ? null : await computerLink(account, secret, expires),
    code: code ?? null,
    device: claim ? { did: claim.device, name: claim.name, kind: claim.kind, fingerprint: claim.fingerprint } : null,
    ...(homeServer && { homeServer }),
    ...(restore && { restore }),
  })
  return {
    'pairings.create': async ({ homeServer, restore }, { account }) => itemOf(pairings.create(account, homeServer, restore)),
    'pairings.list': async (_, { account }) => ({
      items: await Promise.all(pairings.list(account).map(itemOf)),
      ...reached(),
    }),
    async 'pairings.confirm'({ pairing, fingerprint, full, backupKey }, { account }) {
      const key = backupKey === undefined ? undefined : new Uint8Array(Buffer.from(backupKey, 'base64url'))
      if (key && !Buffer.from((await recoveryOf(account)) ?? []).equals(x25519Of(key).publicKey))
        throw new VivimError('phrase-mismatch')
      const grant = (claim: Claim) => {
        if (full && !canHaveFullAccess(claim.kind)) throw new VivimError('bad-request', 'Only a node can authorize devices.')
        return authorize(account, { ...claim, capabilities: [...(full ? capabilities : defaultCapabilities)] })
      }
      const { device } = await pairings.confirm(account, pairing, fingerprint, grant, key)
      return { device }
    },
    async 'pairings.cancel'({ pairing }, { account }) {
      pairings.cancel(account, pairing)
      return {}
    },
    async 'pairings.claim'({ secret, signature, grant, instance: expected, ...claim }) {
      if (expected !== undefined && expected !== instance) throw new VivimError('pairing-invalid')
      const proof = Buffer.from(signature, 'base64url')
      const { account, ticket, expires } = pairings.claim(secret, claim, proof, parseGrant(grant), expected)
      return { ticket, account, instance, expiresAt: expires }
    },
    async 'pairings.progress'({ ticket }) {
      const { expires, ...outcome } = pairings.progress(ticket)
      return { ...outcome, expiresAt: expires }
    },
    async 'pairings.backup-key'({ ticket, key, signature }) {
      const backupKey = pairings.backupKey(ticket, key, Buffer.from(signature, 'base64url'))
      const sealed = await hpkeSeal('pairing', ticket, backupKey, Buffer.from(key, 'base64url'))
      return { sealed: Buffer.from(sealed).toString('base64url') }
    },
  }
}

/** Error: `bad-request`. */
function parseGrant(text: string | undefined): Grant | undefined {
  if (text === undefined) return undefined
  try {
    return grantSchema.parse(decode(Buffer.from(text, 'base64url')))
  } catch (cause) {
    throw new VivimError('bad-request', 'The grant is malformed.', { cause })
  }
}
