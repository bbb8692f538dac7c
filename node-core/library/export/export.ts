/** Exports the whole library or a part of it as a ZIP archive, and one conversation as Markdown. */

import type { Exporter } from '../../base/exporter.ts'
import type { chosenExports } from '../../contract/api/library/exports.ts'
import type { store } from '../../contract/api/store.ts'
import { attempt } from '../../contract/attempt.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Handlers, Input } from '../../contract/method.ts'
import { isOpen } from '../../contract/scope.ts'
import { isPartlyCopied } from '../../log/refill.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Clock } from '../../ports/clock.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import type { AccountRef, Library, VisibleConversation } from '../conversations/index.ts'
import {
  foldedTag,
  headOf,
  matchingIdsQuery,
  rowColumns,
  rowsAt,
  type ScopedAccount,
  type StoredRow,
  scoped,
  states,
  summaryOf,
  tagsOf,
  whereOpen,
} from '../conversations/index.ts'
import { type Groups, privateProjectKeys } from '../projects/index.ts'
import { archiveOf } from './archive.ts'
import { exportFiles, readableText } from './files.ts'
import { markdownOf } from './markdown.ts'
import { dateOf, fileNameOf } from './names.ts'
import { ignoreCorrupt, messageReader, personalOf } from './read.ts'

/** Adds a feature's files to a complete export. */
export interface ExportHandlerDeps {
  exporters?(): readonly Exporter[]
  library: Library
  accountOf(did: Did): AccountRef
  blobs: Blobs
  clock: Clock
  groupsOf?(account: number): Promise<Groups>
  /** Checks the account's data, and names what is damaged. */
  checkData?(account: AccountRef): Promise<string[]>
}

const ROWS_PER_STEP = 200

type ExportHandlers = Pick<Handlers<typeof store>, 'export.get'> & Handlers<typeof chosenExports>
type Choice = Input<(typeof store)['export.get']>
type Filters = Omit<Choice, 'conversation'>

export function exportHandlers({
  library,
  accountOf,
  blobs,
  clock,
  checkData,
  groupsOf,
  exporters = () => [],
}: ExportHandlerDeps): ExportHandlers {
  const handlers: ExportHandlers = {
    'export.selection': ({ conversations }, call) => handlers['export.get']({ conversation: conversations }, call),
    async 'export.markdown'({ conversation }, call) {
      const tree = await library.tree(await library.find(scoped(accountOf, call), conversation))
      const messages = messageReader(library, tree)
      const personal = await ignoreCorrupt(personalOf(library, tree, messages))
      return {
        mediaType: 'text/markdown; charset=utf-8',
        filename: `${fileNameOf(tree.id, tree.head.title, tree.row.created || null)}.md`,
        open: () => readableText(markdownOf({ tree, messages, personal, fileOf: () => undefined })),
      }
    },
    async 'export.get'({ conversation, ...filters }, call) {
      const account = scoped(accountOf, call)
      const now = clock.now()
      const filtered = Object.values(filters).some((value) => value !== undefined)
      // A few conversations do not wait for a check of everything. Only the owner may start one, or learn the titles that it names.
      const check = (await account.scope()).open ? undefined : () => checkData?.(account)
      const damaged = conversation ? undefined : await check?.()
      const isPartial = await isPartlyCopied(library.reader, account.id)
      const chosen = conversation
        ? await named(library, account, conversation, filtered ? filters : undefined)
        : await all(library, account, filtered ? filters : undefined)
      const isWhole = !conversation && !filtered
      const withNotes =
        !conversation &&
        isOpen(await account.scope(), 0) &&
        Object.entries(filters).every(([name, value]) => value === undefined || (name === 'private' && !value))
      // Any other caller is given nothing that is private, and must not learn the names of private folders.
      const groups = (await account.scope()).open ? undefined : await groupsOf?.(account.id)
      const privacy = groups && { closed: groups.closed, projects: isWhole ? privateProjectKeys(groups) : [] }
      const damage = { damaged: isWhole ? damaged : undefined, onIncomplete: conversation && check }
      return {
        mediaType: 'application/zip',
        conversations: () => idsOf(library, account.id, chosen),
        filename: `vivim-export-${dateOf(now) ?? now}.zip`,
        open(_, signal) {
          const others = isWhole ? exporters().map((exporter) => whileWhole(account, exporter(call, now, signal))) : []
          return archiveOf(
            exportFiles({ library, blobs, account, chosen, withNotes, isPartial, now, others, privacy, ...damage }),
            signal,
          )
        },
      }
    },
  }
  return handlers
}

const idsOf = ({ reader, keysOf }: Library, account: number, locals: readonly number[]): Promise<string[]> =>
  mapInSteps(locals, ROWS_PER_STEP, async (some) =>
    (await rowsAt(reader, account, some)).flatMap((row) => {
      const head = attempt(() => headOf(account, keysOf(account), row))
      return head ? toBase32(head.id) : []
    }),
  )

/** The other features' files are only for a caller to whom no conversation is closed. */
async function* whileWhole<Entry>({ scope }: ScopedAccount, entries: AsyncIterable<Entry>): AsyncGenerator<Entry> {
  for await (const entry of entries) {
    if (!(await scope()).isWhole) return
    yield entry
  }
}

/** Local ids of the requested conversations that match the filters. Error: `not-found`. */
async function named(
  library: Library,
  account: ScopedAccount,
  ids: NonNullable<Choice['conversation']>,
  filters: Filters | undefined,
): Promise<number[]> {
  const found = new Set<number>()
  for (const id of ids) found.add((await library.find(account, id)).row.id)
  if (!filters) return [...found]
  const passing = new Set(await all(library, account, filters))
  return [...found].filter((local) => passing.has(local))
}

/** Matching local ids: conversations, then documents, each oldest first. */
async function all(library: Library, account: ScopedAccount, filters: Filters | undefined): Promise<number[]> {
  const query = await matchingIdsQuery(library.facets, account, filters ?? {})
  const rows = await library.reader.all<{ id: number }>(
    `SELECT id FROM conversation WHERE account = ? AND id IN (${query.sql}) ORDER BY created, id`,
    [account.id, ...query.parameters],
  )
  return [...rows.map(({ id }) => id), ...(await documents(library, account, filters))]
}

/** Documents are few, so they are filtered in memory. */
async function documents(library: Library, account: ScopedAccount, filters: Filters | undefined): Promise<number[]> {
  const open = await whereOpen(account, 'id')
  const rows = await library.reader.all<StoredRow>(
    `SELECT ${rowColumns} FROM conversation WHERE account = ? AND state = ${states.shown} AND document = 1 AND ${open.sql} ORDER BY created, id`,
    [account.id, ...open.parameters],
  )
  const passing: number[] = []
  for (const row of rows) {
    const shown = filters && library.shownOf(account, row)
    if (!filters || (shown && (await passes(library, shown, filters)))) passing.push(row.id)
  }
  return passing
}

/** Applies the same filter semantics as the conversation list. */
async function passes(
  library: Library,
  shown: VisibleConversation,
  { source, model, tag, from, to, ...filters }: Filters,
): Promise<boolean> {
  const has = async (kind: 'project' | 'projectLimit' | 'private', names: readonly string[] = []) =>
    (await library.facets.having(shown.account.id, kind, names)).has(shown.row.id)
  const summary = summaryOf(shown, tag ? await tagsOf(library, shown.account, shown.row.id) : [])
  return (
    (!source || source.includes(summary.source)) &&
    (!model || model.some((one) => summary.models.includes(one))) &&
    (!filters.project || (await has('project', filters.project))) &&
    (!filters.projectLimit || (await has('projectLimit', filters.projectLimit))) &&
    (!filters.private || (await has('private'))) &&
    (!tag || tag.some((one) => summary.tags.some((own) => foldedTag(own) === foldedTag(one)))) &&
    (from === undefined || shown.row.updated >= from) &&
    (to === undefined || shown.row.created < to)
  )
}
