/**
 * Keeps an answer available until its asker has it. Relays delete mail, so a question that was answered by mail is answered again
 * shortly before that, until its asker is heard from.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { DAY, relayRetention } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Repair } from './repair-types.ts'

/** Less than the retention, because this node may be off on the day itself. */
const RENEW_AFTER_MS = { small: relayRetention.mail - 4 * DAY, large: relayRetention.largeMail - DAY }
const LIMITS = { items: 2000, bytes: 32 * 1024 * 1024 }

interface Renewal {
  kind: string
  /** A new question replaces the one with the same kind, asker and key. */
  key: string
  asker: Did
  question: unknown
  asked: number
  answered: number
  due: number
}
export type Renewals = ReturnType<typeof createRenewals>

export function createRenewals(context: ContextWith<'clock' | 'storage'>) {
  const { clock } = context
  const stored = createCache<Renewal>(context, {
    name: 'delivery.renewal',
    source: 'none',
    subject: 'none',
    time: ({ due }) => due,
    groups: ({ asker }) => [asker],
    limits: () => LIMITS,
  })
  const kinds = new Map<string, Parameters<Repair['renewable']>[1]>()
  /** By account and asker: the answers that are being written, and whether they have needed a large mail. */
  const sizes = new Map<string, keyof typeof RENEW_AFTER_MS>()
  const nameOf = ({ kind, asker, key }: Pick<Renewal, 'kind' | 'asker' | 'key'>): string => `${kind} ${asker} ${key}`

  async function answer(account: Did, renewal: Omit<Renewal, 'answered' | 'due'>, isRenewed: boolean): Promise<void> {
    const { kind, asker, question, asked } = renewal
    const answered = clock.now()
    sizes.set(account + asker, 'small')
    try {
      const isMailed = await kinds.get(kind)?.(account, asker, question, isRenewed)
      const due = answered + RENEW_AFTER_MS[sizes.get(account + asker) ?? 'large']
      if (isMailed && due < asked + relayRetention.address)
        await stored.put(account, nameOf(renewal), { ...renewal, answered, due }).catch(ignoreErrors('storage-full'))
      else if (isRenewed) await stored.delete(account, nameOf(renewal))
    } finally {
      sizes.delete(account + asker)
    }
  }

  const renewable: Repair['renewable'] = (kind, send) => {
    kinds.set(kind, send as Parameters<Repair['renewable']>[1])
    return (account, asker, question, key = '') => answer(account, { kind, key, asker, question, asked: clock.now() }, false)
  }

  return {
    renewable,
    noteLargeMail(account: Did, to: Did): void {
      if (sizes.has(account + to)) sizes.set(account + to, 'large')
    },
    /** Someone whose node ran at `time` has read the answers from before then, or has asked again. */
    async heardFrom(account: Did, who: Did, time = Infinity): Promise<void> {
      for (const one of (await stored.list(account, { group: who, limit: 100 })).items)
        if (one.answered <= time) await stored.delete(account, nameOf(one))
    },
    async renewAnswers(account: Did): Promise<void> {
      const now = clock.now()
      if ((await stored.count(account)) === (await stored.count(account, { after: now }))) return
      for (const { sort: due, open } of (await stored.scan(account, { limit: LIMITS.items })).rows) {
        const renewal = due <= now ? open() : undefined
        if (!renewal) continue
        if (now > renewal.asked + relayRetention.address) await stored.delete(account, nameOf(renewal))
        // After a failure, such as the daily limit, the next call tries again.
        else await answer(account, renewal, true).catch(ignoreErrors())
      }
    },
  }
}
