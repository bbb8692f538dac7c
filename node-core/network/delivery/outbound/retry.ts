/** Ends the back-off after a change of network, or when another node connects. */
import type { ContextWith } from '../../../base/feature.ts'
import type { Scheduler } from '../../../base/scheduler.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Contacts } from '../contacts.ts'
import type { Identities } from '../identities.ts'
import type { Delivery, Transport } from '../types.ts'
import { isDid } from '../wire/message.ts'
import type { Outbox } from './outbox.ts'

/** A new connection is compared with this many of each account's contacts. */
const CONTACTS_MATCHED = 100

interface RetryDeps {
  identities: Identities
  contacts: Contacts
  outbox: Outbox
  transports: readonly Transport[]
  tasks: Scheduler
  networkListeners: readonly (() => void)[]
  heardFrom(account: Did, who: Did): Promise<void>
}

export function createRetry(context: ContextWith<'accounts'>, deps: RetryDeps): Delivery['retryNow'] {
  const { identities, contacts, outbox, transports, tasks, networkListeners, heardFrom } = deps

  /** If not even a contact's mailbox was reached, it was probably this node that was offline. */
  async function resumeUnmailed(account: Did): Promise<void> {
    for (const to of await outbox.queue.unmailed(account)) {
      const card = await contacts.get(account, to)
      if (card && transports.some((transport) => transport.mailbox && transport.reaches(card)))
        await outbox.queue.revive(account, to)
    }
  }
  return (instance) =>
    tasks.run(`retry ${instance}`, async () => {
      if (!instance) for (const listener of networkListeners) listener()
      for (const { did } of context.accounts()) {
        if (!(await identities.isHome(did))) continue
        if (!instance) {
          await outbox.queue.retry(did, false)
          await resumeUnmailed(did)
          continue
        }
        const recent = (await contacts.savedIds(did)).slice(0, CONTACTS_MATCHED)
        for (const to of new Set([...(await outbox.queue.unreachable(did)), ...recent]))
          if (isDid(to) && (await contacts.get(did, to))?.instance === instance) await heardFrom(did, to)
      }
    })
}
