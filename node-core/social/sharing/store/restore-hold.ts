/** The links that a restore brought back, which the user may have revoked after the backup. */
import type { restoredLinks } from '../../../contract/api/social/restored-links.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers, Output } from '../../../contract/method.ts'
import { restoredLinkStates, restoreOf } from '../../reconcile/index.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { shares, titleOf } from './collections.ts'
import type { StoreServices } from './services.ts'

/** When the restored backup was made, if the user has not checked its links yet. */
async function uncheckedBackup({ context }: Pick<StoreServices, 'context'>, account: Did): Promise<number | undefined> {
  const restore = await restoreOf(context.reader, context.accountOf(account).id)
  return restore?.isChecked === false ? restore.backup : undefined
}

/** Whether a share's link stays closed until the user has checked it. */
export const awaitsCheck = async (
  deps: Pick<StoreServices, 'context'>,
  account: Did,
  { created }: StoredShare,
): Promise<boolean> => created <= ((await uncheckedBackup(deps, account)) ?? 0)

/** A link that is on a link host is listed too, because its key also opens the share on the node's own address. */
export function restoredLinkHandlers(deps: Pick<StoreServices, 'context'>): Handlers<typeof restoredLinks> {
  const { accountOf, changes, clock, problems, records, writer } = deps.context

  async function list(account: Did): Promise<Output<(typeof restoredLinks)['shares.restored-links']>> {
    const backup = await uncheckedBackup(deps, account)
    const items = []
    for (const { value: share } of backup ? await records(account).all(shares) : []) {
      const { id, created, snapshot, draft, policy } = share
      const isLive = snapshot && !draft && policy.link && (policy.expires ?? Infinity) > clock.now()
      if (isLive && created <= (backup ?? 0)) items.push({ id, created, title: titleOf(share) ?? null })
    }
    return { items, next: null, closed: backup !== undefined }
  }
  problems.derive(async (account) =>
    (await list(account)).items.map(({ id, title }) => ({ kind: 'links-restored', subject: title ?? id })),
  )

  return {
    'shares.restored-links': (_, { account }) => list(account),
    async 'shares.keep-links'(_, { account }) {
      const sql = `UPDATE restored SET links = ${restoredLinkStates.checked} WHERE account = ?`
      await writer.execute([{ sql, parameters: [accountOf(account).id] }])
      changes.announce(account, [{ kind: 'account' }])
      return {}
    },
  }
}
