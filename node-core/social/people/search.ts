/** Makes contacts searchable: the people whom the account follows or has accepted, and its followers. */
import type { z } from 'zod'
import type { SearchSource } from '../search/index.ts'
import { keptProfiles } from './collections.ts'
import type { People } from './types.ts'

export const contactSearchSource = (people: People): SearchSource<z.output<typeof keptProfiles.schema>> => ({
  kind: 'person',
  collection: keptProfiles,
  document: (_, { key: id, value: { profile } }) =>
    profile && {
      id,
      time: 0,
      text: [profile.name, `@${profile.handle}${profile.host ? `@${profile.host}` : ''}`, profile.bio].filter(Boolean).join('\n'),
    },
  async view(account, id) {
    const isContact = (await people.isTrusted(account, id)) || (await people.isFollower(account, id))
    if (!isContact || (await people.isBlocked(account, id))) return undefined
    return { id, title: null, person: await people.person(account, id) }
  },
})
