/** A circle's owner passes on each member's signed profile, so that the members need not all ask each other for theirs. */
import { ignoreErrors } from '../../contract/errors.ts'
import type { PeopleDeps } from './deps.ts'
import type { Directory } from './directory.ts'
import { relationStatement } from './messages.ts'
import { keepStatement, keptStatement } from './recovery.ts'
import { shownProfile } from './restore-hold.ts'
import { publicProfile } from './rules.ts'
import type { SignedProfiles } from './types.ts'

export function createSignedProfiles({ context, delivery }: PeopleDeps, directory: Directory): SignedProfiles {
  const own: SignedProfiles['own'] = async (account) => {
    const shown = await shownProfile({ context, delivery }, account)
    if (!shown) return undefined
    const profile = publicProfile(shown, delivery.profileUrl())
    return await delivery.sign(account, relationStatement, { relation: 'profile', who: account, profile })
  }
  return {
    own,
    keep: (batch, who, statement) => keepStatement(batch, 'profile', who, statement),
    find: (batch, account, who) => (who === account ? own(account) : keptStatement(batch, 'profile', who)),
    async learn(account, statements) {
      for (const statement of statements) {
        const signed = await delivery.verify(account, relationStatement, statement).catch(ignoreErrors('proof-invalid'))
        if (signed && signed.from !== account) await directory.remember(account, signed.from, signed.body.profile)
      }
    },
  }
}
