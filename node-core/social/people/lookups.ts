/** Looks up everyone on a page at once, and remembers the answers until they change. */

import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'
import { createAccountCache } from '../../util/account-cache.ts'
import { blocked, following, keptProfiles, muted } from './collections.ts'
import type { Directory } from './directory.ts'
import type { People, Relation } from './types.ts'

const CACHE_BYTES = 1_000_000
const relationCollections = [following, muted, blocked].map(({ name }) => name)

export function createLookups(
  context: ContextWith<'accountOf' | 'clock' | 'onCommit' | 'records'>,
  directory: Directory,
): Pick<People, 'persons' | 'relations'> {
  const { clock, records, accountOf } = context
  const relations = createAccountCache<Relation>({ clock, bytes: CACHE_BYTES, sizeOf: () => 50 })
  const persons = createAccountCache<Person>({
    clock,
    bytes: CACHE_BYTES,
    sizeOf: ({ name, handle }) => 100 + 2 * (name + handle).length,
  })

  context.onCommit((account, _, changed) => {
    if (!changed) for (const cache of [relations, persons]) cache.clear(account)
    for (const { collection, key } of changed ?? []) {
      if (relationCollections.includes(collection)) relations.delete(account, key)
      else if (collection === keptProfiles.name) persons.delete(account, key)
    }
  })
  directory.onProfile((account, id) => (id === undefined ? persons.clear(account) : persons.delete(account, id)))

  async function loadRelations(account: Did, ids: readonly string[]): Promise<Relation[]> {
    const { getMany } = records(account)
    const [follows, mutes, blocks] = await Promise.all([getMany(following, ids), getMany(muted, ids), getMany(blocked, ids)])
    return ids.map((_, n) => ({
      subscribed: follows[n] !== undefined,
      blocked: blocks[n] !== undefined,
      hidden: blocks[n] !== undefined || mutes[n] !== undefined,
    }))
  }

  return {
    async relations(account, ids) {
      const distinct = [...new Set(ids)]
      return finder(distinct, await relations.getMany(accountOf(account).id, distinct, (some) => loadRelations(account, some)))
    },
    async persons(account, ids) {
      // The account's own handle depends on the node's address, which can change without a write.
      const others = [...new Set(ids)].filter((id) => id !== account)
      const found = await persons.getMany(accountOf(account).id, others, (some) => directory.others(account, some))
      if (!ids.includes(account)) return finder(others, found)
      return finder([...others, account], [...found, await directory.person(account, account)])
    },
  }
}

function finder<T>(ids: readonly string[], values: readonly T[]): (id: string) => T {
  const byId = new Map(ids.map((id, n) => [id, values[n]]))
  return (id) => {
    const value = byId.get(id)
    if (value === undefined) throw new RangeError('This person was not looked up.')
    return value
  }
}
