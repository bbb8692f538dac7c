/** Signed statements, proofs and key wrapping for features. */
import { z } from 'zod'
import { time } from '../../contract/api/fields.ts'
import { attempt } from '../../contract/attempt.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Contacts } from './contacts.ts'
import type { Identities } from './identities.ts'
import type { Cryptography } from './types.ts'
import { parseCard, verifyCard } from './wire/card.ts'
import { anyBytes, bytesOf, CLOCK_SKEW_MS, fromCbor, toCbor } from './wire/encoding.ts'
import { openWith, sealTo } from './wire/envelope.ts'
import { addProof } from './wire/proof.ts'

const signedSchema = z.tuple([anyBytes, bytesOf(64)])
const statementSchema = z.object({ card: anyBytes, type: z.string(), time, body: anyBytes })

export function createCryptography(clock: Clock, identities: Identities, contacts: Contacts): Cryptography {
  return {
    card: async (account) => (await identities.signer(account)).card,
    prove: async (account, document, method) => addProof(document, await identities.signer(account), clock.now(), method),
    async sign(account, { type, schema }, body, time = clock.now()) {
      const { card, key } = await identities.signer(account)
      const payload = toCbor({ card: card.bytes, type, time, body: toCbor(schema.parse(body)) })
      return toCbor([payload, signFor('statement', payload, key)])
    },
    async verify(account, { type, schema }, bytes) {
      try {
        const [payload, signature] = fromCbor(signedSchema, bytes)
        const statement = fromCbor(statementSchema, payload)
        const card = verifyCard(statement.card, clock.now())
        const plausible = statement.type === type && statement.time <= clock.now() + CLOCK_SKEW_MS
        if (!plausible || !verifyFor('statement', payload, signature, card.device)) throw new VivimError('proof-invalid')
        const body = fromCbor(schema, statement.body)
        await contacts.learn(account, card)
        return { from: card.account, time: statement.time, body }
      } catch (cause) {
        throw isVivimError(cause) && cause.status < 500 ? new VivimError('proof-invalid', cause.detail, { cause }) : cause
      }
    },
    claimedSigner(bytes) {
      return attempt(() => parseCard(fromCbor(statementSchema, fromCbor(signedSchema, bytes)[0]).card).account)
    },
    async seal(account, to, associatedData, plain) {
      const card = await contacts.get(account, to)
      if (!card) throw new VivimError('not-found', 'No encryption key is known for that account.')
      return sealTo('wrapped-key', card.key, associatedData, plain)
    },
    open: async (account, associatedData, sealed) =>
      openWith('wrapped-key', (await identities.required(account)).keys, associatedData, sealed),
  }
}
