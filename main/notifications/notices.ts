/** Derives notifications by comparing two snapshots of the node's state. */
import { isWatchedSessionImport } from '../../node-core/contract/library/import-notifications.ts'

/** A snapshot of the state that can trigger notifications. */
export interface NodeSnapshot {
  readonly imports: readonly {
    readonly id: string
    readonly name: string
    readonly state: string
    readonly conversations: number
    readonly format: string | null
    readonly watched?: true | undefined
  }[]
  /** Devices that claimed a pairing and wait for a confirmation. */
  readonly waiting: readonly { readonly pairing: string; readonly name: string }[]
  /** Whether a pairing is open at all. */
  readonly pairing: boolean
  readonly nodes: readonly { readonly id: string; readonly url: string; readonly trouble: boolean }[]
  /** When the last scheduled backup failed, in epoch milliseconds. Null if it did not fail. */
  readonly backupFailed: number | null
}

export interface Notice {
  readonly kind: 'import-done' | 'import-failed' | 'pairing' | 'sync' | 'backup'
  /** Number of items covered. */
  readonly count: number
  /** Item names, shown only if the user enabled details. */
  readonly names: readonly string[]
  /** Number of imported conversations. */
  readonly conversations: number
  /** The UI route to open on click. */
  readonly path: string
}

const activeStates: readonly string[] = ['receiving', 'waiting', 'checking', 'importing']

/** Returns one notification per kind of change since `before`. The first snapshot reports only pending pairings. */
export function noticesOf(before: NodeSnapshot | undefined, now: NodeSnapshot): Notice[] {
  const known = new Map(before?.imports.map(({ id, state }) => [id, state]))
  const ended = (wanted: string) =>
    before === undefined
      ? []
      : now.imports.filter(({ id, state }) => state === wanted && (!known.has(id) || activeStates.includes(known.get(id) ?? '')))
  const done = ended('done').filter((run) => !isWatchedSessionImport(run))
  const failed = ended('failed')
  const waited = new Set(before?.waiting.map(({ pairing }) => pairing))
  const waiting = now.waiting.filter(({ pairing }) => !waited.has(pairing))
  const fine = new Set(before?.nodes.filter(({ trouble }) => !trouble).map(({ id }) => id))
  const troubled = now.nodes.filter(({ id, trouble }) => trouble && fine.has(id))
  const backup = before !== undefined && now.backupFailed !== null && now.backupFailed !== before.backupFailed
  const notice = (kind: Notice['kind'], path: string, names: readonly string[], conversations = 0): Notice[] =>
    names.length === 0 ? [] : [{ kind, count: names.length, names, conversations, path }]
  const reportOf = (runs: NodeSnapshot['imports']) => (runs.length === 1 ? `/import/${runs[0]?.id}` : '/import')
  const sum = done.reduce((total, { conversations }) => total + conversations, 0)
  return [
    ...notice(
      'pairing',
      '/settings/devices',
      waiting.map(({ name }) => name),
    ),
    ...notice(
      'import-done',
      reportOf(done),
      done.map(({ name }) => name),
      sum,
    ),
    ...notice(
      'import-failed',
      reportOf(failed),
      failed.map(({ name }) => name),
    ),
    ...notice(
      'sync',
      '/settings/devices',
      troubled.map(({ url }) => url),
    ),
    ...(backup ? notice('backup', '/settings/backup', ['']) : []),
  ]
}

/** Counts the items that need attention, for the badge. */
export const badgeCount = ({ waiting, nodes, backupFailed }: NodeSnapshot): number =>
  waiting.length + nodes.filter(({ trouble }) => trouble).length + (backupFailed === null ? 0 : 1)

/** Whether a pairing or an import is in progress. */
export const isBusy = ({ imports, pairing }: NodeSnapshot): boolean =>
  pairing || imports.some(({ state }) => activeStates.includes(state))
