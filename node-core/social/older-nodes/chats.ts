/** Rosters, message numbers and lost chats, with older nodes. */
import { chatId } from '../../contract/api/social/chats.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Fetch, OlderNodesDeps } from './deps.ts'
import { chatRosterRequest, restoredMessage } from './messages.ts'

const ANSWERS_PER_HOUR = 3
const UNKNOWN_CHATS_PER_CONTACT = 21

export function repairChats({ context, delivery, membership, reconcile, chats, isOlder }: OlderNodesDeps): Record<string, Fetch> {
  const { clock, records } = context
  const tasks = context.scheduler.scope('asking for lost chats')
  const mayAnswer = createRateLimiter(clock, ANSWERS_PER_HOUR)

  delivery.onContact((account, peer, mailed) => {
    const step = `chats ${peer}`
    if (mailed === undefined || !reconcile.needsRecovery(account, step)) return
    tasks.run(`${account} ${peer}`, async () => {
      if (!reconcile.needsRecovery(account, step) || !(await isOlder(account, peer))) return
      if (!(await chats.wantsLost(account, peer))) return
      const known = (await chats.chatsWith(account, peer)).map(({ id }) => id)
      await records(account).update((batch) => delivery.send(batch, account, restoredMessage, { known }, [peer]))
      await reconcile.markRecovered(account, step)
    })
  })
  delivery.on(restoredMessage, async ({ account, from, body }) => {
    if (!isDid(from) || from === account) throw new VivimError('forbidden')
    if (!mayAnswer(account, from)) throw new VivimError('too-many-requests')
    await chats.inviteToOthers(account, from, body.known)
  })
  delivery.answer(chatRosterRequest, async ({ account, from, body }) => {
    const chat = isDid(from) ? (await chats.chatsWith(account, from)).find(({ id }) => id === body.chat) : undefined
    if (chat?.owner !== from) throw new VivimError('not-a-member')
    return chat.signed ?? null
  })

  return {
    async chats(account, peer, theirs, signal) {
      for (const [id, mark] of theirs) {
        if (membership.holdOn(account, id) !== 'restored' || !chatId.safeParse(id).success) continue
        // The group may also be one that the peer owns.
        const signed = await delivery
          .request(account, peer, chatRosterRequest, { chat: id }, signal)
          .catch(ignoreErrors('not-a-member'))
        if (signed !== undefined)
          await chats.takeRoster(account, peer, { id, revision: Number(mark), signed: signed ?? undefined }, clock.now())
      }
    },
    async 'chat-numbers'(account, peer, theirs) {
      const known = new Set((await chats.chatsWith(account, peer)).map(({ id }) => id))
      let unknown = (await chats.wantsLost(account, peer)) ? UNKNOWN_CHATS_PER_CONTACT : 0
      for (const [key, total] of theirs) {
        const [id = '', sender] = key.split(' ')
        if (sender !== peer || !chatId.safeParse(id).success) continue
        const isBehind = known.has(id) ? Number(total) > (await chats.totalFrom(account, id, peer)) : unknown-- > 0
        if (isBehind) await chats.askFor(account, peer, id)
      }
    },
  }
}
