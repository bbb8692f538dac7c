/** Mail from phones that have begun to join. It is kept here, because a relay would delete it while the user decides. */
import { hash } from 'node:crypto'
import { createCache } from '../../base/cache/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { DeltaChatDeps } from './deps.ts'
import { TOKEN_KEPT_MS } from './links.ts'
import type { Arrival } from './mailbox.ts'
import { allPeers } from './records.ts'
import type { Session } from './session.ts'
import { Refusal } from './wire/refusal.ts'

const MAILS_PER_LINK = 100
const limits = { items: 500, bytes: 64 * 1024 * 1024, age: TOKEN_KEPT_MS }

interface HeldMail extends Arrival {
  key: string
  link: string
  signer: string
  bytes: Uint8Array
  /** Arrival times are in seconds, so this keeps the order. */
  order: number
}

export type HeldMails = ReturnType<typeof createHeldMails>

export function createHeldMails({ context }: DeltaChatDeps) {
  const held = createCache<HeldMail>(context, {
    name: 'delta-chat.held',
    source: 'in transit',
    subject: 'none',
    time: ({ order }) => order,
    groups: ({ link, signer }) => [link, signer],
    limits: () => limits,
  })
  let order = 0

  return {
    /** Error: a `Refusal`. */
    async keep(account: Did, mail: Pick<HeldMail, 'link' | 'signer' | 'bytes'> & { id: string }, { from, arrived }: Arrival) {
      const { link, signer, bytes, id } = mail
      if ((await held.count(account, { group: link })) >= MAILS_PER_LINK) throw new Refusal('unknown-sender')
      const key = hash('sha256', JSON.stringify([from, signer, id]))
      order = Math.max(order + 1, context.clock.now())
      if (!(await held.get(account, key))) await held.put(account, key, { key, link, signer, bytes, from, arrived, order })
    },
    drop: held.deleteGroup,
    /** Hands over the mail of those who have joined since, oldest first. */
    async release({ account, identity }: Session, receive: (bytes: Buffer, arrival: Arrival) => Promise<void>): Promise<void> {
      if (await held.isEmpty(account)) return
      for (const peer of await allPeers(context.records(account))) {
        if (peer.identity !== identity.fingerprint) continue
        const { items } = await held.list(account, { group: peer.fingerprint, limit: limits.items })
        for (const mail of items.reverse()) {
          await receive(Buffer.from(mail.bytes), mail)
          await held.delete(account, mail.key)
        }
      }
    },
  }
}
