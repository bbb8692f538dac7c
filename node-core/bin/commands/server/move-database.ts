/** `vivim hosting move-database`: moves a cluster to Citus, or back. */
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { number, pluralize } from '../../cli/format.ts'
import { option } from './serve-network.ts'

export const moveDatabaseCommand = command({
  name: 'hosting move-database',
  summary: 'moves a stopped cluster to another database, with or without Citus',
  options: {
    from: option('databaseUrl', 'URL', 'the cluster’s database, if it is not in the settings'),
    to: option('databaseUrl', 'URL', 'an empty database'),
  },
  examples: [['hosting move-database --to postgresql://vivim@citus.example.org/vivim', 'with every node stopped']],
  more: 'The old database keeps its data, but nodes no longer start on it.',
  async run({ values, context }) {
    const { terminal, signal } = context
    const { from = context.config().databaseUrl, to } = values
    if (!from || !to) throw new VivimError('bad-request', 'Give the cluster’s database with --from, and an empty one with --to.')
    const { moveStore } = await import('../../../adapters/storage-postgres/move.ts')
    const { clusterSchema } = await import('../../../app/cluster/storage.ts')
    const { migrations } = await import('../../../app/migrations.ts')
    const progress = terminal.progress()
    const onProgress = (table: string, done: number): void =>
      progress.show({ stage: 'Copying', done, total: null, detail: `${table}: ${number(done)}` })
    const moved = await moveStore({ from, to, signal, onProgress }, migrations, clusterSchema).finally(() => progress.end())
    terminal.report(
      moved,
      `Moved ${pluralize(moved.accounts, 'account')} to ${moved.distributed ? 'Citus' : 'PostgreSQL without Citus'}. Start the nodes with the new URL, and the same master key and files.`,
    )
    return 0
  },
})
