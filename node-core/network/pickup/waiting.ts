/** Remembers which accounts failed to reach a node, so that only those are opened when it connects. Their messages stay in the outbox. */
import { createHmac } from 'node:crypto'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { Contact, TransportHost } from '../delivery/index.ts'

const MAX_PER_ACCOUNT = 20_000
const NODE_HASH_BYTES = 16

export function createWaiting(
  context: ContextWith<'clock' | 'host' | 'instance' | 'storage'>,
  delivery: Pick<TransportHost, 'connected'>,
) {
  const { reader, writer } = context
  const secret = context.instance.privateKey.export({ type: 'pkcs8', format: 'der' })
  const hashOf = (node: Did): Uint8Array =>
    createHmac('sha256', secret).update(`vivim/v1/pickup-waiting ${node}`).digest().subarray(0, NODE_HASH_BYTES)
  const placeOf = (account: Did): string => `pickup_waiting/${account}`

  const resume = context.host.task('pickup.resume', async ({ id, did }, node: Did) => {
    const sql = 'SELECT name, sealed FROM pickup_waiting WHERE node = ? AND account = ?'
    for (const { name, sealed } of await reader.all<{ name: Uint8Array; sealed: Uint8Array }>(sql, [hashOf(node), id])) {
      const who = Buffer.from(context.keysOf(id).sealer.open(placeOf(did), sealed)).toString()
      // The row goes first, because the next attempt may fail and write it again.
      await writer.execute([{ sql: 'DELETE FROM pickup_waiting WHERE account = ? AND name = ?', parameters: [id, name] }])
      await delivery.connected(did, who as Did)
    }
  })

  return {
    resume,
    async note(account: Did, to: Contact): Promise<void> {
      const { id } = context.accountOf(account)
      const { keyed, sealer } = context.keysOf(id)
      // This node's key is part of the name, because a restore changes it, and with it every hash.
      const name = keyed('pickup-waiting', `${context.instance.did} ${to.instance} ${to.account}`)
      if (await reader.get('SELECT 1 FROM pickup_waiting WHERE account = ? AND name = ?', [id, name])) return
      await writer.execute([
        {
          sql: 'INSERT INTO pickup_waiting (account, name, node, sealed, created) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING',
          parameters: [
            id,
            name,
            hashOf(to.instance),
            sealer.seal(placeOf(account), Buffer.from(to.account)),
            context.clock.now(),
          ],
        },
        {
          sql: `DELETE FROM pickup_waiting WHERE account = ? AND created <= (
            SELECT created FROM pickup_waiting WHERE account = ? ORDER BY created DESC LIMIT 1 OFFSET ${MAX_PER_ACCOUNT})`,
          parameters: [id, id],
        },
      ])
    },
    async accountsFor(node: Did): Promise<Did[]> {
      const sql = 'SELECT did FROM account WHERE id IN (SELECT account FROM pickup_waiting WHERE node = ?)'
      return (await reader.all<{ did: Did }>(sql, [hashOf(node)])).map(({ did }) => did)
    },
  }
}
