/** The links with which a phone joins. */

import { hash } from 'node:crypto'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PhoneLinks } from '../invites/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { Identities } from './identity.ts'
import { type Identity, type Token, tokens } from './records.ts'
import { joinLink } from './wire/compose.ts'

const OWN_PHONE_MS = 10 * MINUTE
const REINVITE_MS = 14 * DAY
const MAX_TOKENS = 600
/** A request that arrived in time may be read this much later, and the phone may then take as long to answer. */
export const TOKEN_KEPT_MS = 60 * DAY

export type Links = ReturnType<typeof createLinks>

/** `addressesOf` gives the current addresses, those that work first. */
export function createLinks(
  { context, mail, people }: DeltaChatDeps,
  identities: Identities,
  addressesOf: (account: Did, identity: Identity) => Promise<string[]>,
) {
  const { records, clock, random } = context

  async function linkOf(account: Did, identity: Identity, token: string): Promise<string> {
    const { name, handle } = await people.requireProfile(account)
    const number = hash('sha256', token, 'base64url').slice(0, 24)
    const addresses = await addressesOf(account, identity)
    return joinLink({ fingerprint: identity.fingerprint, number, token, addresses, name: name || handle })
  }

  async function issue(
    account: Did,
    id: string,
    terms: Omit<Token, 'token' | 'identity' | 'answers'>,
  ): Promise<string | undefined> {
    const identity = await identities.ensure(account)
    if (!identity) return undefined
    const token = Buffer.from(random(18)).toString('base64url')
    await records(account).update(async (batch) => {
      const all = await batch.all(tokens)
      const old = all.filter(
        ({ value }) =>
          value.identity !== identity.fingerprint ||
          (value.used ?? value).expires + TOKEN_KEPT_MS < clock.now() ||
          (terms.isForOwnPhone && value.isForOwnPhone && !value.address) ||
          (terms.replaces && value.replaces === terms.replaces && !value.address),
      )
      const unused = all.filter((one) => !one.value.used && !old.includes(one))
      if (unused.length >= MAX_TOKENS) throw new VivimError('too-large', `An account keeps ${MAX_TOKENS} unused links.`)
      for (const { key } of old) batch.delete(tokens, key)
      batch.put(tokens, id, { ...terms, token, identity: identity.fingerprint, answers: 0 })
    })
    return await linkOf(account, identity, token)
  }

  const forInvites: PhoneLinks = {
    async create(account, { id, expires, earlierPosts, language = 'en' }) {
      const phoneLink = await issue(account, id, { expires, earlierPosts, language })
      return phoneLink ? { phoneLink } : { phoneUnavailable: 'sign-up-failed' }
    },
    async find(account, invite) {
      const [identity, found] = [await identities.current(account), await records(account).get(tokens, invite)]
      return identity && found?.identity === identity.fingerprint && !found.used
        ? await linkOf(account, identity, found.token)
        : undefined
    },
  }

  /** A link that belongs to no invite. It cancels an unused one for the same purpose. */
  async function withoutInvite(account: Did, lifetime: number, terms: Pick<Token, 'language' | 'isForOwnPhone' | 'replaces'>) {
    await people.requireProfile(account)
    if (!mail.extra.isOn(account)) throw new VivimError('network-off', 'Delta Chat needs mailboxes, which are off on this node.')
    const expires = clock.now() + lifetime
    const link = await issue(account, random(12).toHex(), { ...terms, expires })
    if (!link) throw new VivimError('peer-unreachable', 'No mail relay gives out an address now.')
    return { link, expires }
  }

  return {
    ...forInvites,
    forOwnPhone: (account: Did, language: Token['language']) =>
      withoutInvite(account, OWN_PHONE_MS, { language, isForOwnPhone: true }),
    forFriend: (account: Did, replaces: Did, language: Token['language']) =>
      withoutInvite(account, REINVITE_MS, { language, replaces }),
  }
}
