import { people } from '../../../node-core/contract/api/social/people.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { Client } from '../../client.ts'

/** On a node with several accounts, a username may be taken. */
const MAX_ATTEMPTS = 50

/** Sets the display name. A new profile gets a username that is derived from it, and can be changed in Settings. */
export async function saveName(call: Client['call'], name: string): Promise<unknown> {
  if ((await call(people['profile.get'], {})).profile) return await call(people['profile.set'], { name })
  // A name in another script gives no letters.
  const stem = name.normalize('NFKD').replace(/\W/g, '').toLowerCase().slice(0, 28) || 'user'
  for (let attempt = 1; ; attempt++)
    try {
      return await call(people['profile.set'], { name, handle: attempt === 1 ? stem : stem + attempt })
    } catch (error) {
      if (!isVivimError(error, 'already-there') || attempt === MAX_ATTEMPTS) throw error
    }
}
