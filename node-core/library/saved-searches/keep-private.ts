/**
 * Finds what the saved searches keep private. A token's scope asks before every read, so a match is closed from its first moment.
 * Soon afterwards it gets the ordinary Private record, which the user can lift like any other.
 */
import type { OpenAccount } from '../../base/accounts.ts'
import type { ContextWith } from '../../base/feature.ts'
import { type Did, fromBase32 } from '../../contract/ids.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { type AccountRef, headOf, outcomes, rowsAt, statesOf } from '../conversations/index.ts'
import { type Groups, savedByReaders, storePrivate } from '../projects/index.ts'
import type { SelectInput } from '../search/index.ts'
import { savedSearchRecords } from './records.ts'

export interface KeepPrivateDeps {
  select(account: OpenAccount, input: SelectInput, signal: AbortSignal): Promise<number[]>
  groupsOf(account: number): Promise<Groups>
  /** Increases with every commit. */
  generation(): number
}

const ROWS_PER_STEP = 200
const selectChangedBy = `SELECT conversation FROM import_item WHERE account = ? AND import = ? AND outcome < ${outcomes.unchanged}`
/** A scope's evaluation is shared by its callers, so none of them may cancel it. */
const { signal } = new AbortController()

export function createKeepPrivate(
  context: ContextWith<'accountOf' | 'keysOf' | 'reader' | 'records'>,
  { select, groupsOf, generation }: KeepPrivateDeps,
) {
  const { reader, keysOf } = context
  const known = new WeakMap<Groups, { generation: number; locals: number[] }>()

  function queriesOf(account: Did): Promise<string[]> {
    const records = context.records(account)
    return records.cached([savedSearchRecords], 'private', async () => {
      await records.assertRebuilt()
      return (await records.all(savedSearchRecords)).flatMap(({ value }) => (value.keepsPrivate ? value.q : []))
    })
  }

  /** A token can write tags, notes and titles, and see whether the conversation vanishes. So those never count. */
  async function matching(account: OpenAccount, q: string, isUndecided: (local: number) => boolean): Promise<number[]> {
    const having = (...kind: ('message' | 'title')[]) => select(account, { q, kind, withoutTags: true }, signal)
    const found = (await having('message', 'title')).filter(isUndecided)
    if (found.length === 0) return []
    const byMessages = new Set(await having('message'))
    return await mapInSteps(found, ROWS_PER_STEP, async (some) =>
      (await rowsAt(reader, account.id, some))
        .filter((row) => byMessages.has(row.id) || headOf(account.id, keysOf(account.id), row)?.edits.title?.value == null)
        .map(({ id }) => id),
    )
  }

  async function savedByTokens(account: AccountRef): Promise<Set<number>> {
    const { import: runs = [], conversation: own = [] } = Object.groupBy(
      await context.records(account.did).all(savedByReaders),
      ({ value }) => value,
    )
    const rows = await statesOf(
      context,
      account.id,
      own.map(({ key }) => key),
    )
    const locals = new Set(rows.values().map(({ id }) => id))
    for (const { key } of runs)
      for (const row of await reader.all<{ conversation: number }>(selectChangedBy, [account.id, fromBase32(key)]))
        locals.add(row.conversation)
    return locals
  }

  /** The matches that have no Private record yet, and whose Private the user has not lifted. */
  async function newlyPrivate(account: AccountRef, groups: Groups): Promise<number[]> {
    const [now, before] = [generation(), known.get(groups)]
    if (before?.generation === now) return before.locals
    const isUndecided = (local: number): boolean => groups.input.choices.get(local)?.private === undefined
    const found = new Set<number>()
    for (const q of await queriesOf(account.did))
      for (const local of await matching(context.accountOf(account.did), q, isUndecided)) found.add(local)
    const locals = found.size > 0 ? [...found.difference(await savedByTokens(account))] : []
    known.set(groups, { generation: now, locals })
    return locals
  }

  const hasAny = async (account: Did): Promise<boolean> => (await queriesOf(account)).length > 0

  return {
    newlyPrivate,
    hasAny,
    async store(account: AccountRef): Promise<void> {
      if (await hasAny(account.did))
        await storePrivate(context, account, await newlyPrivate(account, await groupsOf(account.id)), true)
    },
  }
}
