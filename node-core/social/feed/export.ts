/** The feed's part of an export: own and private posts with their threads, and the user's own responses. */
import type { Did } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'
import { textOf } from '../../contract/social/post.ts'
import { unreachable } from '../people/index.ts'
import type { FeedDeps } from './deps.ts'
import { loggedResponses } from './responses.ts'
import { isExpired } from './rules.ts'
import { loggedPosts, type TimelineEntry } from './timeline.ts'
import type { Views } from './views.ts'

const json = (path: string, value: unknown) => ({ path, content: JSON.stringify(value, undefined, 2) })
/** The text is quoted, and cannot close its quote, so that it cannot pass for another author's section. */
function section({ name, handle }: Person, time: number, text: string): string {
  const author = `${name} (@${handle})`.replaceAll(/[\s\p{Cc}]+/gu, ' ').replaceAll('<', '&lt;')
  const lines = text.replaceAll(/<(?=\/blockquote)/gi, '&lt;').split(/\r\n|[\n\r\u0085\u2028\u2029]/)
  return `## ${author}, ${new Date(time).toISOString()}\n\n${lines.map((line) => `> ${line}`.trimEnd()).join('\n')}\n`
}

export async function* exportPosts(
  { context: { clock, records }, sharing, people }: FeedDeps,
  views: Views,
  account: Did,
  closed: ReadonlySet<string>,
) {
  async function* filesOf(entry: TimelineEntry) {
    const { post } = entry
    if (closed.has(post.id) || closed.has(post.content.quote?.id ?? '')) return
    if (await people.isBlocked(account, post.author)) return
    // An export is a copy, so it obeys the author's "save" permission and uses up no limited view.
    if (post.author !== account && (!post.permissions.save || post.limited || isExpired(post, clock.now()))) return
    const incomplete = post.truncated || post.limited || post.content.attachments.length > 0
    const whole = incomplete ? await sharing.open(account, post).catch(unreachable) : undefined
    const { text: _, ...item } = await views.item(account, entry)
    const content = whole?.content ?? item.content
    const thread = await views.replies(account, post.id)
    const sections = [{ ...item, text: textOf(content) }, ...thread].map(({ author, published, text }) =>
      section(author, published, text),
    )
    yield json(`posts/${post.id}.json`, { ...item, content, truncated: incomplete && !whole, thread })
    yield { path: `posts/${post.id}.md`, content: sections.join('\n') }
    for (const [n, bytes] of whole?.files.entries() ?? []) {
      const extension = /\.[a-z\d]{1,8}$/i.exec(content.attachments[n]?.name ?? '')?.[0] ?? '.bin'
      yield { path: `posts/${post.id}-${n}${extension}`, content: bytes }
    }
  }

  let cursor: string | undefined
  do {
    const { items, next } = await records(account).list(loggedPosts, { cursor })
    for (const { value } of items) yield* filesOf(value)
    cursor = next ?? undefined
  } while (cursor)

  const own: object[] = []
  do {
    const { items, next } = await records(account).list(loggedResponses, { cursor, limit: 200 })
    for (const { kind, author, post, revision, body } of items.map(({ value }) => value))
      if (author === account && kind !== 'removed' && !closed.has(post.id))
        own.push({ kind, post, time: revision, text: body?.text })
    cursor = next ?? undefined
  } while (cursor)
  yield json('responses.json', own)
}
