/**
 * In-memory index of conversations by model, project, tag and what they made. Decrypted on first use, then updated incrementally. Loading
 * takes about 5 µs per conversation; memory is one bit per name and conversation.
 */
import { setImmediate } from 'node:timers/promises'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { type FacetKind, facetKinds, openNames } from './facets.ts'
import type { Grouping, GroupingOf } from './grouping.ts'
import { NumberSet } from './number-set.ts'
import { createQuestionCounts, type QuestionCounts } from './question-counts.ts'
import { foldedTag } from './taggings.ts'

/** `private` takes no names. */
type FilterKind = FacetKind | 'projectLimit' | 'private'

export interface FacetIndex {
  /** Local ids of conversations, visible or not, that have any of `names`. Tags and projects match case-insensitively. */
  having(account: number, kind: FilterKind, names: readonly string[]): Promise<NumberSet>
  asking: QuestionCounts['asking']
  /** Every name with the conversations that have it. */
  all(account: number): Promise<Readonly<Record<FacetKind, ReadonlyMap<string, NumberSet>>>>
  /** The conversations that have the field `origins`. */
  withOrigins(account: number): Promise<NumberSet>
  /** Frees the index's memory. */
  release(): void
}

/** The part of the index that search needs, as plain data that can be sent to its thread. */
export interface FacetLookup {
  having(account: number, kind: FilterKind, names: readonly string[]): Promise<Iterable<number>>
  asking: QuestionCounts['asking']
  /** Every tag with the conversations that have it. */
  tags(account: number): Promise<ReadonlyMap<string, readonly number[]>>
}

export const facetLookup = (index: FacetIndex): FacetLookup => ({
  having: async (account, kind, names) => [...(await index.having(account, kind, names))],
  asking: index.asking,
  tags: async (account) => new Map([...(await index.all(account)).tag].map(([tag, having]) => [tag, [...having]])),
})

interface AccountFacets {
  /** Log position of the latest change loaded. */
  changed: number
  names: Record<FacetKind, Map<string, NumberSet>>
  withOrigins: NumberSet
}
/** Rows to decrypt before yielding to the event loop. */
const ROWS_PER_TURN = 100

interface Row {
  conversation: number
  changed: number
  imported: Uint8Array | null
  own: Uint8Array | null
}

const namedIn = (index: ReadonlyMap<string, NumberSet>, wanted: string): number[] =>
  [...index].flatMap(([name, set]) => (foldedTag(name) === foldedTag(wanted) ? [...set] : []))

/** As a filter, a name selects the projects that have it now. In a limit it never does, because that could widen the limit. */
function inProject(grouping: Grouping, imported: ReadonlyMap<string, NumberSet>, value: string, isLimit: boolean): number[] {
  const named = isLimit ? [] : [...grouping.projects.values()].filter(({ name }) => name && foldedTag(name) === foldedTag(value))
  return [...grouping.withId(value), ...(named.length > 0 ? named.flatMap(({ members }) => members) : namedIn(imported, value))]
}

export function createFacetIndex(reader: Reader, keysOf: KeysOf, groupingOf: GroupingOf): FacetIndex {
  let known = new Map<number, Promise<AccountFacets>>()
  const questions = createQuestionCounts(reader, keysOf)

  async function refresh(account: number, before: Promise<AccountFacets> | undefined): Promise<AccountFacets> {
    const index = (await before) ?? {
      changed: -1,
      names: { model: new Map(), project: new Map(), tag: new Map(), made: new Map() },
      withOrigins: new NumberSet(),
    }
    const keys = keysOf(account)
    const first = index.changed < 0
    // Most calls find no change, and this check is much cheaper than opening an iterator.
    if (!first && !(await reader.get('SELECT 1 FROM facet WHERE account = ? AND changed > ? LIMIT 1', [account, index.changed])))
      return index
    let opened = 0
    for await (const row of reader.iterate<Row>(
      'SELECT conversation, changed, imported, own FROM facet WHERE account = ? AND changed > ? ORDER BY changed',
      [account, index.changed],
    )) {
      if (!first) for (const kind of facetKinds) for (const set of index.names[kind].values()) set.delete(row.conversation)
      index.withOrigins.delete(row.conversation)
      for (const side of ['imported', 'own'] as const) {
        const sealed = row[side]
        if (!sealed) continue
        const names = openNames(account, row.conversation, side, keys, sealed)
        if (names.hasOrigins) index.withOrigins.add(row.conversation)
        for (const kind of facetKinds)
          for (const name of names[kind]) {
            const set = index.names[kind].getOrInsertComputed(name, () => new NumberSet())
            set.add(row.conversation)
          }
      }
      index.changed = row.changed
      if (++opened % ROWS_PER_TURN === 0) await setImmediate()
    }
    return index
  }

  /** Serializes refreshes. Each one sees everything committed before it was requested. */
  function current(account: number): Promise<AccountFacets> {
    const next = refresh(account, known.get(account))
    known.set(account, next)
    // After a failure, the next call reloads from scratch.
    next.catch(() => {
      if (known.get(account) === next) known.delete(account)
    })
    return next
  }

  /** Accounts whose index is known to be newer than the upgrade of their store. */
  const upgraded = new Set<number>()
  /** An upgrade adds what older conversations made without an event, so `refresh` does not notice it. */
  async function reloadIfUpgrading(account: number): Promise<void> {
    if (upgraded.has(account)) return
    const isUpgrading = await reader.get('SELECT 1 FROM search_outdated WHERE account = ? LIMIT 1', [account])
    known.delete(account)
    if (!isUpgrading) upgraded.add(account)
  }

  return {
    async having(account, kind, names) {
      const found = new NumberSet()
      if (kind === 'private') {
        found.addAll((await groupingOf(account)).private)
        return found
      }
      if (kind === 'made') await reloadIfUpgrading(account)
      const { names: by } = await current(account)
      for (const name of names)
        if (kind === 'model' || kind === 'made') found.addAll(by[kind].get(name) ?? [])
        else if (kind === 'tag') found.addAll(namedIn(by.tag, name))
        else found.addAll(inProject(await groupingOf(account), by.project, name, kind === 'projectLimit'))
      return found
    },
    asking: questions.asking,
    all: async (account) => (await current(account)).names,
    withOrigins: async (account) => (await current(account)).withOrigins,
    release() {
      known = new Map()
      questions.release()
    },
  }
}
