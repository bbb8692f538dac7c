/** Finds a person by what was typed, also among the other users of this server. */
import { hosting } from '../../node-core/contract/api/hosting.ts'
import { type PersonDetails, people } from '../../node-core/contract/api/social/people.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import { handle } from '../../node-core/contract/social/person.ts'
import type { Call } from '../client.ts'
import { useProfile, useRead } from './social.ts'

/** The host in the user's own address, if this server has other users. */
export function useSharedHost(): string | undefined {
  const hosts = useRead(hosting['hosting.info'], {}).data?.hosting
  const host = useProfile().data?.profile?.handle.split('@')[1]
  return hosts ? host : undefined
}

export const bareHandle = (who: string): string | undefined => handle.safeParse(who.replace(/^@/, '')).data

/** A bare handle that finds nobody is tried on this server. Use it only where the profile is shown first, never for an audience. */
export function lookUp(call: Call, who: string, host: string | undefined): Promise<PersonDetails> {
  return call(people['people.lookup'], { who }).catch((error: unknown) => {
    const bare = bareHandle(who)
    // A handle with a dot is first looked up as a server's name, which fails with `peer-unreachable`.
    if (!host || !bare || !isVivimError(error, 'not-found', 'peer-unreachable')) throw error
    return call(people['people.lookup'], { who: `${bare}@${host}` })
  })
}
