/**
 * Lets a revoked computer warn its user. A notice is the signed revocation alone, as contact cards publish it. It stays out of the
 * log, which would need the events before it.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { attempt } from '../../contract/attempt.ts'
import type { Did } from '../../contract/ids.ts'
import type { RevocationNotices } from './computer-types.ts'
import { createCredentials } from './credentials.ts'
import type { Identities } from './identities.ts'
import { parseCard, provenRevocation, revocationProof, revokes } from './wire/card.ts'
import { fromCbor, toCbor } from './wire/encoding.ts'

export function createRevocationNotices(
  context: ContextWith<'accounts' | 'clock' | 'records' | 'storage'>,
  identities: Pick<Identities, 'signer'>,
): RevocationNotices {
  const credentialsOf = createCredentials(context)
  /** By device, so that pairing again ends the warning. */
  const received = createCache<true>(context, {
    name: 'delivery.revoked',
    source: 'none',
    subject: 'account',
    time: () => context.clock.now(),
    limits: () => ({ items: 10, bytes: Infinity }),
  })
  const ownDevice = (account: Did): Did => context.accountOf(account).device

  return {
    async revokedNodes(account) {
      return [...(await credentialsOf(account)).devices.values()]
        .filter(({ revoked }) => revoked)
        .map(({ did: device, name, grant }) => ({ device, name, key: grant.encryption }))
    },
    async revocationNotice(account, device) {
      const { chain } = await credentialsOf(account)
      const proof = chain?.revocations.find((one) => provenRevocation(account, one).endsWith(` ${device}`))
      return proof && toCbor(proof)
    },
    async takeRevocationNotice(account, bytes) {
      const proven = attempt(() => provenRevocation(account, fromCbor(revocationProof, bytes)))
      if (!proven?.endsWith(` ${ownDevice(account)}`)) return false
      const card = parseCard((await identities.signer(account)).card.bytes)
      if (!revokes({ ...card, revoked: [proven] }, card)) return false
      await received.put(account, ownDevice(account), true)
      return true
    },
    hasRevocationNotice: async (account) => (await received.get(account, ownDevice(account))) ?? false,
  }
}
