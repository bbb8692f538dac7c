/**
 * Makes what an import brings private from its first moment. While it runs, one record covers all its conversations, also on the
 * account's other computers. When it ends, each gets a choice of its own, which the user can lift like any other.
 */
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { fromBase32, toBase32 } from '../../contract/ids.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { type AccountRef, headOf, rowsAt } from '../conversations/index.ts'
import { closedDownloads } from './downloads.ts'
import { type Choice, conversationChoices, savedByReaders } from './records.ts'

/** By import id. */
const running = defineCollection({
  name: 'projects.private-import',
  source: 'none',
  subject: 'library',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: 'carried over',
})

type Context = ContextWith<'keysOf' | 'reader' | 'records'>
type Choices = ReadonlyMap<string, Choice>

const ROWS_PER_STEP = 200

async function localsOf({ reader }: Context, account: AccountRef, run: Uint8Array): Promise<number[]> {
  const sql = 'SELECT conversation FROM import_item WHERE account = ? AND import = ?'
  return (await reader.all<{ conversation: number }>(sql, [account.id, run])).map(({ conversation }) => conversation)
}

const idsOf = ({ reader, keysOf }: Context, { id: account }: AccountRef, locals: readonly number[]): Promise<string[]> =>
  mapInSteps(locals, ROWS_PER_STEP, async (some) =>
    (await rowsAt(reader, account, some))
      .flatMap((row) => headOf(account, keysOf(account), row) ?? [])
      .map(({ id }) => toBase32(id)),
  )

/** Stores the Private record of these conversations. With `unlessLifted`, one whose Private the user has lifted stays open. */
export async function storePrivate(
  context: Context,
  account: AccountRef,
  locals: readonly number[],
  unlessLifted = false,
): Promise<void> {
  await mapInSteps(await idsOf(context, account, locals), ROWS_PER_STEP, (ids) =>
    context.records(account.did).update(async (batch) => {
      for (const id of ids) {
        const choice = await batch.get(conversationChoices, id)
        if (!unlessLifted || choice?.private === undefined)
          batch.put(conversationChoices, id, { ...choice, private: true, byUpload: undefined })
      }
      return []
    }),
  )
}

export const privateImports = (context: Context) => ({
  /** Must finish before the import stores anything. */
  beginDownload: (account: AccountRef, run: Uint8Array, name: string): Promise<void> =>
    context.records(account.did).update((batch) => batch.put(closedDownloads, toBase32(run), name)),
  /** Must finish before the import stores anything. */
  beginByReader: (account: AccountRef, run: Uint8Array): Promise<void> =>
    context.records(account.did).update((batch) => batch.put(savedByReaders, toBase32(run), 'import')),
  renameDownload: (account: AccountRef, run: Uint8Array, name: string): Promise<void> =>
    context.records(account.did).update(async (batch) => {
      if (await batch.get(closedDownloads, toBase32(run))) batch.put(closedDownloads, toBase32(run), name)
    }),
  /** Must finish before the import stores anything. */
  begin: (account: AccountRef, run: Uint8Array): Promise<void> =>
    context.records(account.did).update((batch) => batch.put(running, toBase32(run), true)),
  async end(account: AccountRef, run: Uint8Array): Promise<void> {
    await storePrivate(context, account, await localsOf(context, account, run))
    await context.records(account.did).update((batch) => batch.delete(running, toBase32(run)))
  },
})

/** By the list of running imports, so that it is freed when they end. */
const known = new WeakMap<object, { locals: Set<number>; stored: Choices; all: Choices }>()

/** The stored choices, and Private for what running imports have brought. The same object until either changes. */
export async function withPrivateImports(context: Context, account: AccountRef, read: () => Promise<Choices>): Promise<Choices> {
  const records = context.records(account.did)
  // In this order, because an import that ends writes its choices first.
  const runs = await records.cached([running], 'all', () => records.all(running))
  const stored = await read()
  if (runs.length === 0) return stored
  const locals = (await Promise.all(runs.map(({ key }) => localsOf(context, account, fromBase32(key))))).flat()
  const before = known.get(runs)?.stored === stored ? known.get(runs) : undefined
  const added = locals.filter((local) => !before?.locals.has(local))
  if (before && added.length === 0) return before.all
  const all = new Map(before?.all ?? stored)
  for (const id of await idsOf(context, account, added)) all.set(id, { ...all.get(id), private: true })
  known.set(runs, { locals: new Set(locals), stored, all })
  return all
}
