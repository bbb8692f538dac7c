/** Reading positions in library content. They change all the time, so they are kept in the cache and not in the log. */
import { createCache } from '../../base/cache/index.ts'
import type { chats } from '../../contract/api/social/chats.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import type { Views } from './views.ts'

export function positionHandlers(
  { context }: MessagesDeps,
  { history, views }: { history: History; views: Views },
): Pick<Handlers<typeof chats>, 'chats.position' | 'chats.set-position'> {
  const stored = createCache<{ index: number; above: number; time: number }>(context, {
    name: 'chat.position',
    source: 'none',
    subject: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: 200, bytes: Infinity }),
  })
  async function requireContent(account: Did, chat: string, id: string): Promise<void> {
    const message = await history.message(account, await views.find(account, chat), id)
    if (!message?.shared) throw new VivimError('not-found')
  }
  return {
    async 'chats.position'({ chat, message }, { account }) {
      await requireContent(account, chat, message)
      const kept = await stored.get(account, message)
      return { position: kept ? { index: kept.index, above: kept.above } : null }
    },
    async 'chats.set-position'({ chat, message, index, above }, { account }) {
      await requireContent(account, chat, message)
      if (index === null) await stored.delete(account, message)
      else await stored.put(account, message, { index, above, time: context.clock.now() })
      return {}
    },
  }
}
