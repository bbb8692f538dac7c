/** Copies the reported posts into a report. The text is always this node's own copy, so a reporter cannot forge it. */
import type { ReportedPost } from '../../contract/api/social/reports.ts'
import type { Did } from '../../contract/ids.ts'
import { textOf } from '../../contract/social/post.ts'
import { unreachable } from '../people/index.ts'
import type { ModerationDeps } from './deps.ts'

const MAX_CHARACTERS_PER_REPORT = 40_000

/** The id that a post's page, its link or its ActivityPub address ends with. */
export const postIdIn = (given: string): string | undefined => /(?:^|\/)([a-z2-7]{26})\/?(?:[?#]|$)/.exec(given)?.[1]

export interface Complaint {
  from: string
  about: string
  posts: string[]
  include?: boolean | undefined
}

/** `account` is the reporter, or the reported author if the report came from another node. */
export async function evidenceOf(
  deps: ModerationDeps,
  account: Did,
  { from, about, posts, include }: Complaint,
): Promise<ReportedPost[]> {
  const { feed, sharing } = deps
  const ids = [...new Set(posts.flatMap((given) => postIdIn(given) ?? []))]
  const limit = Math.floor(MAX_CHARACTERS_PER_REPORT / ids.length)

  async function copyOf(id: string): Promise<ReportedPost | undefined> {
    const reply = await feed.reply(account, id)
    const post = await deps.posts.find(account, reply?.post.id ?? id)
    if (!post || (reply ?? post).author !== about) return undefined
    const isPublic = post.audience === 'public' && (reply?.public ?? true)
    // Otherwise anyone who learned an id could open a private post to the operator.
    const canRead = async (): Promise<boolean> =>
      from === account ||
      (reply ? from === (reply.parent ?? reply.post).author : (await sharing.authorize(account, id, from, 'view')).allowed)
    if (!isPublic && !(include && !post.limited && (await canRead()))) return { id, public: false }
    const whole = post.truncated && !reply && !post.limited ? await sharing.open(account, post).catch(unreachable) : undefined
    const content = whole?.content ?? post.content
    const text = (reply ? [reply.warning, reply.text] : [content.warning, textOf(content)]).filter(Boolean).join('\n\n')
    return {
      id,
      public: isPublic,
      text: text.slice(0, limit).toWellFormed(),
      truncated: text.length > limit || (!reply && post.truncated === true && !whole),
      files: reply ? 0 : content.attachments.length,
      ...(isPublic && post.url && { url: post.url }),
    }
  }
  return (await Array.fromAsync(ids, copyOf)).filter((copy) => copy !== undefined)
}
