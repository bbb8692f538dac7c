/** The account's address and key, and the links that name them. */

import { hash } from 'node:crypto'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { hexOf } from '../../util/bytes.ts'
import { createLocks } from '../../util/lock.ts'
import type { PhoneLinks } from '../invites/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import { type Identity, identities, SELF, storedIdentity, type Token, tokens } from './records.ts'
import { joinLink } from './wire/compose.ts'
import { generateKey } from './wire/openpgp.ts'

const OWN_PHONE_MS = 10 * MINUTE
const MAX_TOKENS = 600
/** A request that arrived in time may be read this much later, and the phone may then take as long to answer. */
const KEEP_MS = 60 * DAY

export type Links = ReturnType<typeof createLinks>

export function createLinks({ context, delivery, mail, people }: DeltaChatDeps, signal: AbortSignal) {
  const { records, clock, random } = context
  const exclusive = createLocks()
  const accountKeyOf = async (account: Did): Promise<string> => hexOf((await delivery.card(account)).key)

  /** Undefined before the first link, and from a device's revocation until the next link. */
  async function currentIdentity(account: Did): Promise<Identity | undefined> {
    const identity = await storedIdentity(records(account))
    return identity && identity.accountKey === (await accountKeyOf(account)) ? identity : undefined
  }

  const ensureIdentity = (account: Did): Promise<Identity | undefined> =>
    exclusive(account, async () => {
      const current = await currentIdentity(account)
      const login = current ? undefined : await mail.extra.signUp(account, signal)
      if (!login) return current
      const identity = { login, ...(await generateKey(clock.now())), accountKey: await accountKeyOf(account) }
      await records(account).update((batch) => batch.put(identities, SELF, identity))
      return identity
    })

  async function linkOf(account: Did, { fingerprint, login }: Identity, token: string): Promise<string> {
    const { name, handle } = await people.requireProfile(account)
    const number = hash('sha256', token, 'base64url').slice(0, 24)
    return joinLink({ fingerprint, number, token, address: login.address, name: name || handle })
  }

  async function issue(
    account: Did,
    id: string,
    terms: Omit<Token, 'token' | 'identity' | 'answers'>,
  ): Promise<string | undefined> {
    const identity = await ensureIdentity(account)
    if (!identity) return undefined
    const token = Buffer.from(random(18)).toString('base64url')
    await records(account).update(async (batch) => {
      const all = await batch.all(tokens)
      const old = all.filter(
        ({ value }) =>
          value.identity !== identity.fingerprint ||
          value.expires + KEEP_MS < clock.now() ||
          (terms.isForOwnPhone && value.isForOwnPhone && !value.address),
      )
      if (all.length - old.length >= MAX_TOKENS) throw new VivimError('too-large', `An account keeps ${MAX_TOKENS} unused links.`)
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
      const [identity, found] = [await currentIdentity(account), await records(account).get(tokens, invite)]
      return identity && found?.identity === identity.fingerprint ? await linkOf(account, identity, found.token) : undefined
    },
  }

  return {
    ...forInvites,
    currentIdentity,
    /** A new link cancels the earlier one. */
    async forOwnPhone(account: Did, language: Token['language']): Promise<{ link: string; expires: number }> {
      await people.requireProfile(account)
      if (!mail.extra.isOn(account))
        throw new VivimError('network-off', 'Delta Chat needs mailboxes, which are off on this node.')
      const expires = clock.now() + OWN_PHONE_MS
      const link = await issue(account, hexOf(random(12)), { expires, language, isForOwnPhone: true })
      if (!link) throw new VivimError('peer-unreachable', 'No mail relay gives out an address now.')
      return { link, expires }
    },
  }
}
