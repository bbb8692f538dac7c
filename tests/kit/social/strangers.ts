/** Accounts that exist only as keys, for writing cards and envelopes by hand. */
import { type KeyObject, randomBytes } from 'node:crypto'
import type { Capability } from '../../../node-core/contract/events.ts'
import { didOf, privateKeyOf } from '../../../node-core/crypto/ed25519.ts'
import { signGrant } from '../../../node-core/crypto/grants.ts'
import { x25519Of } from '../../../node-core/crypto/x25519.ts'
import { type CardFields, signCard } from '../../../node-core/network/delivery/wire/card.ts'
import type { Signer } from '../../../node-core/network/delivery/wire/proof.ts'

export const newKey = (): KeyObject => privateKeyOf(randomBytes(32))

/** The card is not checked, so `changes` and `grant` can make it invalid. */
export function stranger(
  changes: Partial<CardFields> = {},
  grant: { capabilities?: Capability[]; expires?: number } = {},
): Signer {
  const [root, key] = [newKey(), newKey()]
  const [issuer, device] = [didOf(root), didOf(key)]
  const account = changes.account ?? issuer
  const encryption = new Uint8Array(x25519Of(randomBytes(32)).publicKey)
  const fields: CardFields = {
    account,
    device,
    instance: device,
    key: encryption,
    term: 1,
    sequence: 1,
    urls: [],
    peers: [],
    relays: [],
    roots: null,
    revocations: [],
    grants: [
      signGrant(
        {
          account,
          device,
          issuer,
          encryption,
          name: '',
          kind: 'server',
          capabilities: ['share'],
          notBefore: 0,
          expires: null,
          ...grant,
        },
        root,
      ),
    ],
    ...changes,
  }
  return { key, card: { ...fields, bytes: signCard(fields, key) } }
}
