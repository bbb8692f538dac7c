/** Lists the posts of releases up to 0.9.0 under their hashtags again. Those releases missed `＃`, and ended a tag at a joiner. */
import type { Did } from '../../contract/ids.ts'
import { foldTag } from '../../contract/social/post-text.ts'
import type { FeedDeps } from './deps.ts'
import { tagsOf } from './rules.ts'

const POSTS_PER_STEP = 200

const earlierTagsIn = (comment: string): string[] =>
  (comment.replace(/`[^`]*`/g, ' ').match(/#(?<![\p{L}\p{N}_/&#=]#)[\p{L}\p{M}\p{N}_]{1,100}/gu) ?? [])
    .map(foldTag)
    .filter((tag) => /\p{L}/u.test(tag))

export async function repairTags({ context, timeline, withPost }: FeedDeps, account: Did, signal: AbortSignal): Promise<void> {
  const parameters = [context.accountOf(account).id]
  if (!(await context.reader.get('SELECT 1 FROM tags_outdated WHERE account = ?', parameters))) return
  let cursor: string | undefined
  do {
    if (signal.aborted) return
    const rows = await timeline.scan(account, undefined, cursor, POSTS_PER_STEP)
    for (const post of rows.flatMap(({ entry }) => entry?.post ?? [])) {
      const earlier = [...new Set(earlierTagsIn(post.content.comment ?? ''))]
      if (earlier.join() !== tagsOf(post).join())
        await withPost(account, post.id, () => timeline.listAgain(account, post.id, earlier))
    }
    cursor = rows.at(-1)?.next ?? undefined
  } while (cursor)
  await context.writer.execute([{ sql: 'DELETE FROM tags_outdated WHERE account = ?', parameters }])
}
