/**
 * Keeps each account's projects in memory, and groups again after a conversation or a record changed. A reader waits until new
 * folders are looked up, so a session in a new worktree of a private repository is never seen as anything but private.
 */

import type { ContextWith } from '../../base/feature.ts'
import type { Collection, Records } from '../../base/records/index.ts'
import { type Did, fromBase32, toBase32 } from '../../contract/ids.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { createLocks } from '../../util/lock.ts'
import { selectEach } from '../../util/select-each.ts'
import { type AccountRef, conversationHash, headOf, type Library, rowsAt, sourceOf } from '../conversations/index.ts'
import { normalFolder } from './folders.ts'
import type { FindRepository } from './git-files.ts'
import { type Groups, group, type Origin } from './group.ts'
import { type Arrival, locate } from './locate.ts'
import { withPrivateImports } from './private-imports.ts'
import { type Choice, conversationChoices, foundRepositories, projectSettings, type Repository } from './records.ts'

export interface ProjectIndex {
  /** Error: `unavailable` while the records are rebuilt. */
  groups(account: number): Promise<Groups>
  /** Conversations that arrive after this call count as new. */
  open(account: number): Promise<void>
  /** Looks up new folders, and records what was found. */
  save(account: number): Promise<void>
  /** Frees the memory of one account, or of all. */
  release(account?: number): void
}

interface IndexDeps {
  library(): Library
  accountAt(account: number): AccountRef
  /** Undefined for an account that does not own this computer. */
  finderFor(account: Did): FindRepository | undefined
  /** Called when there is something for `save`. */
  onFound(account: number): void
}

interface State {
  /** Log position of the latest change that was read. */
  changed: number
  origins: Map<number, Origin>
  unsaved: Map<string, Repository>
  /** The records that `groups` was made from. */
  read: readonly unknown[]
  groups?: Groups
}

const ROWS_PER_STEP = 200
const localColumn = '(SELECT c.id FROM conversation c WHERE c.account = v.account AND c.name = v.name) AS id'

const entriesOf = <T>(records: Records, collection: Collection<T>): Promise<ReadonlyMap<string, T>> =>
  records.cached([collection], 'all', async () => {
    await records.assertIndexed()
    return new Map((await records.all(collection)).map(({ key, value }) => [key, value]))
  })

export function createProjectIndex(context: ContextWith<'keysOf' | 'reader' | 'records'>, deps: IndexDeps): ProjectIndex {
  const { reader, keysOf } = context
  const states = new Map<number, State>()
  /** The highest local id when each account was opened. */
  const lastAtOpen = new Map<number, number>()
  const inTurn = createLocks()

  /** Updates `origins`, and returns the conversations that are new to it. */
  async function readOrigins(account: number, origins: State['origins'], changed: readonly number[]): Promise<Arrival[]> {
    const withProject = new Set([...(await deps.library().facets.all(account)).project.values()].flatMap((set) => [...set]))
    for (const local of changed) if (!withProject.has(local)) origins.delete(local)
    const wanted = changed.filter((local) => withProject.has(local))
    return await mapInSteps(wanted, ROWS_PER_STEP, async (locals) =>
      (await rowsAt(reader, account, locals)).flatMap((row) => {
        const head = headOf(account, keysOf(account), row)
        const { id, name } = head?.registers.project?.[0] ?? {}
        if (!head || id === undefined) return []
        const isKnown = origins.get(row.id)?.id === id
        const conversation = toBase32(head.id) as Origin['conversation']
        const origin = { conversation, source: sourceOf(row), id, name, folder: normalFolder(id) }
        origins.set(row.id, origin)
        return isKnown ? [] : { ...origin, local: row.id, isNew: row.id > (lastAtOpen.get(account) ?? Infinity) }
      }),
    )
  }

  async function byLocalId(account: number, choices: ReadonlyMap<string, Choice>): Promise<Map<number, Choice>> {
    const names = [...choices.keys()].map((id) => conversationHash(keysOf(account), fromBase32(id)))
    const rows = await selectEach<{ id: number | null }>(reader, account, names, localColumn)
    return new Map([...choices.values()].flatMap((choice, at) => (rows[at]?.id ? [[rows[at].id, choice] as const] : [])))
  }

  async function refresh(account: AccountRef, state: State): Promise<Groups> {
    const records = context.records(account.did)
    const rows = await reader.all<{ conversation: number; changed: number }>(
      'SELECT conversation, changed FROM facet WHERE account = ? AND changed > ? ORDER BY changed',
      [account.id, state.changed],
    )
    const read = await Promise.all([
      entriesOf(records, foundRepositories),
      entriesOf(records, projectSettings),
      withPrivateImports(context, account, () => entriesOf(records, conversationChoices)),
    ])
    if (state.groups && rows.length === 0 && read.every((entries, at) => entries === state.read[at])) return state.groups
    const [saved, settings, choices] = read
    const changed = rows.map(({ conversation }) => conversation)
    const arrivals = await readOrigins(account.id, state.origins, changed)
    const known = new Map([...saved, ...state.unsaved])
    const learned = await locate(deps.library(), account, deps.finderFor(account.did), known, arrivals)
    for (const [key, repository] of learned) for (const entries of [known, state.unsaved]) entries.set(key, repository)
    if (learned.size > 0) deps.onFound(account.id)
    const origins = new Map(state.origins)
    state.groups = group({
      account: account.did,
      origins,
      repositories: known,
      settings,
      choices: await byLocalId(account.id, choices),
    })
    state.changed = rows.at(-1)?.changed ?? state.changed
    state.read = read
    return state.groups
  }

  const groups: ProjectIndex['groups'] = (account) =>
    inTurn(account, async () => {
      const state = states.get(account) ?? { changed: -1, origins: new Map(), unsaved: new Map(), read: [] }
      states.set(account, state)
      try {
        return await refresh(deps.accountAt(account), state)
      } catch (error) {
        states.delete(account)
        throw error
      }
    })

  return {
    groups,
    async open(account) {
      const row = await reader.get<{ id: number | null }>('SELECT max(id) AS id FROM conversation WHERE account = ?', [account])
      lastAtOpen.set(account, row?.id ?? 0)
    },
    async save(account) {
      await groups(account)
      const unsaved = states.get(account)?.unsaved
      if (!unsaved?.size) return
      const entries = [...unsaved]
      await context.records(deps.accountAt(account).did).update((batch) => {
        for (const [key, repository] of entries) batch.put(foundRepositories, key, repository)
      })
      await inTurn(account, () => {
        for (const [key, repository] of entries) if (unsaved.get(key) === repository) unsaved.delete(key)
      })
    },
    release: (account) => void (account === undefined ? states.clear() : states.delete(account)),
  }
}
