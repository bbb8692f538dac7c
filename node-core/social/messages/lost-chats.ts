/**
 * Returns to a restored node the chats that are newer than its backup, through mailboxes. Contacts who are online together find
 * them by comparing: see `compare.ts`.
 */
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { allChats, isGroup, isLive, memberOf, type StoredChat } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { Keys } from './keys.ts'
import type { WithChatLock } from './turn.ts'
import { MAX_KNOWN_CHATS, restoredMessage } from './wire.ts'

const ANSWERS_PER_HOUR = 3

export function recoverLostChats(deps: MessagesDeps, keys: Keys, withChatLock: WithChatLock): void {
  const { records, clock, scheduler } = deps.context
  const { delivery, people, reconcile } = deps
  const tasks = scheduler.scope('asking for lost chats')
  const mayAnswer = createRateLimiter(clock, ANSWERS_PER_HOUR)
  const chatsWith = async (account: Did, peer: Did): Promise<StoredChat[]> =>
    (await allChats(records(account))).filter((chat) => memberOf(chat, peer))

  delivery.onContact((account, peer, mailed) => {
    const step = `chats ${peer}`
    if (mailed === undefined || !reconcile.needsRecovery(account, step)) return
    tasks.run(`${account} ${peer}`, async () => {
      if (!reconcile.needsRecovery(account, step) || !(await people.isTrusted(account, peer))) return
      const known = (await chatsWith(account, peer)).slice(0, MAX_KNOWN_CHATS).map(({ id }) => id)
      await records(account).update((batch) => delivery.send(batch, account, restoredMessage, { known }, [peer]))
      await reconcile.markRecovered(account, step)
    })
  })

  delivery.on(restoredMessage, async ({ account, from, body }) => {
    if (!isDid(from) || from === account || (await people.isBlocked(account, from))) throw new VivimError('forbidden')
    if (!mayAnswer(account, from)) throw new VivimError('too-many-requests')
    for (const { id } of await chatsWith(account, from)) {
      if (body.known.includes(id)) continue
      await withChatLock(account, id, async (turn) => {
        const { chat, session } = turn
        if (!isLive(chat) || !memberOf(chat, from) || !session.group) return
        if (chat.owner === account) keys.invite(turn, from)
        else if (!isGroup(chat)) await keys.ask(turn)
      })
    }
  })
}
