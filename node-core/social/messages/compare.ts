/**
 * Compares the highest message numbers with a contact who is online. That finds a loss at the end of a chat, which no later
 * message reveals, and after a restore the chats that are newer than the backup.
 */
import { chatId } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import { allChats, chatRecords, isGroup, memberOf, othersIn } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import { miss } from './missed.ts'
import { highestIn } from './numbers.ts'
import type { Advance } from './outgoing.ts'
import { askForInvitation } from './restored.ts'
import { directChat } from './roster.ts'
import type { Turn, WithChatLock } from './turn.ts'
import { directId } from './wire.ts'

const UNKNOWN_GROUPS_PER_CONTACT = 20

export function compareNumbers(deps: MessagesDeps, history: History, withChatLock: WithChatLock, advance: Advance): void {
  const { records, clock } = deps.context
  const { reconcile, people } = deps
  const activeChatsByPeer = (account: Did) =>
    records(account).cached([chatRecords], 'by peer', async () => {
      const active = (await allChats(records(account))).filter(({ state }) => state === 'active')
      const pairs = active.flatMap((chat) => othersIn(chat, account).map((peer) => ({ peer, chat })))
      return Map.groupBy(pairs, ({ peer }) => peer)
    })

  async function totalFrom(account: Did, chat: string, sender: Did): Promise<number> {
    const seen = await history.numbersFrom(account, chat, sender)
    return seen.reduce((sum, [series]) => sum + highestIn(seen, series), 0)
  }

  reconcile.addTopic({
    name: 'chat-numbers',
    peers: async (account) => [...(await activeChatsByPeer(account)).keys()],
    async summarize(account, peer) {
      const summary = new Map<string, string>()
      for (const { chat } of (await activeChatsByPeer(account)).get(peer) ?? [])
        for (const sender of [account, peer]) {
          const total = await totalFrom(account, chat.id, sender)
          // A restored member can be invited again only by the owner, who may never have written.
          if (total > 0 || (isGroup(chat) && chat.owner === sender)) summary.set(`${chat.id} ${sender}`, String(total))
        }
      return summary
    },
    async update(account, peer, theirs) {
      async function ask(turn: Turn): Promise<void> {
        miss(turn, peer, clock.now(), turn.created ? { after: 0 } : {})
        await advance(turn)
      }
      const mayBeLost = reconcile.restoredFrom(account) !== undefined && (await people.isTrusted(account, peer))
      let invitations = UNKNOWN_GROUPS_PER_CONTACT
      for (const [key, total] of theirs) {
        const [id = '', sender] = key.split(' ')
        if (sender !== peer || !chatId.safeParse(id).success) continue
        const chat = await history.chat(account, id)
        if (chat) {
          const isBehind = chat.state === 'active' && memberOf(chat, peer) && Number(total) > (await totalFrom(account, id, peer))
          if (isBehind) await withChatLock(account, id, ask)
        } else if (mayBeLost && id === directId(account, peer))
          await withChatLock(account, id, ask, async () => directChat(account, peer, 'active'))
        else if (mayBeLost && invitations-- > 0) await askForInvitation(deps, account, id, peer)
      }
    },
  })
}
