/** `vivim hosting restored`: the last step of restoring a cluster's database. */
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { pluralize } from '../../cli/format.ts'
import { option } from './serve-network.ts'

export const restoredClusterCommand = command({
  name: 'hosting restored',
  summary: 'closes what a restored cluster’s users may have revoked since its backup',
  options: { database: option('databaseUrl', 'URL', 'the cluster’s database, if it is not in the settings') },
  examples: [['hosting restored', 'after restoring the database, and before starting a node']],
  more: 'Sessions and API tokens end. Each user’s earlier shares, profile and phones wait until that user confirms them.',
  async run({ values, context }) {
    const { database = context.config().databaseUrl } = values
    if (!database) throw new VivimError('bad-request', 'Give the cluster’s database with --database.')
    const { markClusterRestored } = await import('../../../app/cluster/restored.ts')
    const { systemRandom } = await import('../../../adapters/clock.ts')
    const marked = await markClusterRestored(database, systemRandom)
    context.terminal.report(marked, `Marked ${pluralize(marked.accounts, 'account')} as restored. You can start the nodes.`)
    return 0
  },
})
