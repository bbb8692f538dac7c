/** Passes each queued message through the send gate, which `social/membership` provides. */
import { z } from 'zod'
import type { Did } from '../../../contract/ids.ts'
import type { Delivery, Extension, GroupOfEarlier, SendGate, Verdict } from '../types.ts'
import { fromCbor } from '../wire/encoding.ts'
import type { ActorId } from '../wire/message.ts'
import type { Message } from './outbox-records.ts'

export interface GroupCheck {
  readonly sendGate: SendGate
  readonly heldBackup: Delivery['heldBackup']
  /** `isRepeat`: the message has left for this recipient before. */
  check(account: Did, to: ActorId, message: Message, isRepeat: boolean): Promise<Verdict>
  extend(extension: Extension): void
}

export function createGroupCheck(): GroupCheck {
  const sendGate: SendGate = {
    verdict: async () => 'wait',
    isHeld: async () => true,
    settled: async () => {},
    isSettled: async () => false,
  }
  let groupOfEarlier: GroupOfEarlier | undefined
  let heldBackup: Extension['heldBackup']
  return {
    sendGate,
    heldBackup: async (account) => await heldBackup?.(account),
    extend(extension) {
      Object.assign(sendGate, extension.sendGate)
      heldBackup ??= extension.heldBackup
      groupOfEarlier ??= extension.groupOfEarlier
    },
    async check(account, to, { group: named, lasting, type, body }, isRepeat) {
      const group = lasting ? undefined : (named ?? groupOfEarlier?.(account, { type, body: () => fromCbor(z.unknown(), body) }))
      if (!group) return 'send'
      if (!isRepeat) await sendGate.settled(account, [group])
      const verdict = await sendGate.verdict(account, group, to)
      // A second copy tells its recipient nothing new.
      return isRepeat && verdict === 'wait' ? 'send' : verdict
    },
  }
}
