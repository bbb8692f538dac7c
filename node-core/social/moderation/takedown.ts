/** The operator can end whatever the node serves to the web for an account, and nothing else. */
import { withAllowance } from '../../base/allowance.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { ModerationDeps } from './deps.ts'

const NAME_LENGTH = 50

type Kind = 'share' | 'reply'

interface Takedowns {
  /** Undefined unless `author` is hosted here and the item is on the web. */
  kindOf(author: string, id: string): Promise<Kind | undefined>
  /** Error: `not-found`. */
  takeDown(id: string, author: Did | undefined, reason: string): Promise<void>
}

export const notOnWeb = (): VivimError =>
  new VivimError('not-found', 'No account on this node has a public post or link with that address.')

export function createTakedowns({ context, feed, posts, sharing, notifications }: ModerationDeps): Takedowns {
  const { host, reader } = context
  const find = host.task('moderation.find', async ({ did }, { id }: { id: string }): Promise<{ kind?: Kind }> => {
    if (await sharing.isOnWeb(did, id)) return { kind: 'share' }
    return (await feed.publicReply(did, id)) ? { kind: 'reply' } : {}
  })
  const remove = host.task('moderation.take-down', ({ did }, { id, kind, reason }: { id: string; kind: Kind; reason: string }) =>
    withAllowance('protective', async () => {
      const post = await posts.find(did, id)
      const { title, comment } = post?.content ?? {}
      const name = (title || comment || (await feed.publicReply(did, id))?.text)?.slice(0, NAME_LENGTH).toWellFormed()
      const text = [name && `“${name}”`, reason].filter(Boolean).join(': ')
      // The notice goes first, because a retry no longer finds what was removed. It has no subject, whose removal would retract it.
      // The revision tells a retry from the takedown of a post that was published again.
      await notifications.notify(did, { kind: 'takedown', from: host.first, key: `${id} ${post?.revision ?? ''}`, text })
      await (kind === 'share' ? sharing.removeFromWeb(did, id) : feed.deleteReply(did, id))
      return {}
    }),
  )
  const kindOf: Takedowns['kindOf'] = async (author, id) =>
    isDid(author) && (await reader.get('SELECT id FROM account WHERE did = ?', [author]))
      ? (await find(author, { id })).kind
      : undefined

  return {
    kindOf: (author, id) => kindOf(author, id).catch(ignoreErrors()),
    async takeDown(id, author, reason) {
      const owner = author ?? (await host.ownerOf(id))
      for (const did of owner ? [owner] : context.accounts().map((account) => account.did)) {
        const kind = await kindOf(did, id)
        if (kind) return void (await remove(did, { id, kind, reason }))
      }
      throw notOnWeb()
    },
  }
}
