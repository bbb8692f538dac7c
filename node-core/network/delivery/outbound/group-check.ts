/** Passes each queued message through the send gate, which `social/membership` provides. */
import { z } from 'zod'
import type { Did } from '../../../contract/ids.ts'
import type { Extension, SendGate, Verdict } from '../types.ts'
import { fromCbor } from '../wire/encoding.ts'
import type { ActorId } from '../wire/message.ts'
import type { Message } from './outbox-records.ts'

/** `isRepeat`: the message has left for this recipient before. */
export type GroupCheck = (account: Did, to: ActorId, message: Message, isRepeat: boolean) => Promise<Verdict>

export function createGroupCheck(): { sendGate: SendGate; check: GroupCheck; extend(extension: Extension): void } {
  const sendGate: SendGate = { verdict: async () => 'wait', settled: async () => {} }
  let groupOf: Extension['groupOf']
  return {
    sendGate,
    extend(extension) {
      Object.assign(sendGate, extension.sendGate)
      groupOf ??= extension.groupOf
    },
    async check(account, to, { group: named, lasting, type, body }, isRepeat) {
      const group = lasting ? undefined : (named ?? groupOf?.({ type, body: () => fromCbor(z.unknown(), body) }))
      if (!group) return 'send'
      if (!isRepeat) await sendGate.settled(account, [group])
      const verdict = await sendGate.verdict(account, group, to)
      // A second copy tells its recipient nothing new.
      return isRepeat && verdict === 'wait' ? 'send' : verdict
    },
  }
}
