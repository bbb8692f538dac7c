/** Mailboxes in memory, for tests of people who are never online together. A stopped node refuses direct connections. */
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { SocialNode } from '../nodes/social-node.ts'

interface Mail {
  bytes: Uint8Array
  isParcel: boolean
}

export function mailboxesFor(...nodes: SocialNode[]) {
  const waiting = new Map<Did, Mail[]>(nodes.map(({ did }) => [did, []]))
  const uploads: (Mail & { from: Did; to: Did[] })[] = []
  const waitingFor = ({ did }: { did: Did }): Mail[] => waiting.get(did) ?? []
  /** Uploads fail once there have been this many. */
  const limits = { uploads: Infinity }
  function upload(from: Did, to: Did[], mail: Mail): undefined {
    if (uploads.length >= limits.uploads) throw new VivimError('peer-unreachable')
    uploads.push({ ...mail, from, to })
    for (const did of to) waitingFor({ did }).push(mail)
  }
  for (const node of nodes)
    node.onStart(({ delivery }) =>
      delivery.addTransport({
        name: 'test mailbox',
        mailbox: true,
        reaches: ({ account }) => waiting.has(account),
        send: async ({ account }, bytes) => upload(node.did, [account], { bytes, isParcel: false }),
        async sendToMany(account, to, bytes) {
          const recipients = to.map((contact) => contact.account)
          upload(account, recipients, { bytes, isParcel: true })
        },
      }),
    )

  async function collect(node: SocialNode): Promise<void> {
    for (const mail of waitingFor(node).splice(0)) {
      const { delivery, did } = node
      try {
        await (mail.isParcel ? delivery.receiveParcel(did, mail.bytes) : delivery.receive(mail.bytes, 'mailbox'))
      } catch (error) {
        if (!isVivimError(error)) throw error
        if (error.retryable) waitingFor(node).push(mail)
      }
    }
    await node.node.idle()
  }

  return {
    uploads,
    limits,
    waitingFor,
    collect,
    /** Starts the stopped node, collects its mail, runs `act`, and stops it once it has nothing left to do. */
    async visit<T>(node: SocialNode, act?: () => Promise<T>): Promise<T> {
      await node.start()
      await collect(node)
      const result = await act?.()
      await node.node.idle()
      await node.stop()
      return result as T
    },
  }
}
