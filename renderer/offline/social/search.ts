/** Offline search of the kept posts, replies, chat messages and people. */

import type { SocialHit } from '../../../node-core/contract/api/library/search.ts'
import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { textOf } from '../../../node-core/contract/social/post.ts'
import { findMatches, queryOf, scoreOf, snippetOf } from '../find.ts'
import type { Hit, SearchInput } from '../search.ts'
import type { Copies } from './copies.ts'
import { relations } from './prefetch.ts'

export async function searchCopies({ get, rows }: Copies, input: SearchInput): Promise<Hit[]> {
  const { in: scope, chat: onlyChat, circle: circles, from = -Infinity, to = Infinity } = input
  const query = queryOf(input.q, input.prefix)
  const hits: Hit[] = []
  function consider(kind: Hit['kind'], text: string, time: number | null, social: SocialHit): void {
    const marks = (time ?? 0) >= from && (time ?? 0) < to ? findMatches(text, query) : undefined
    if (!marks) return
    const about = kind === 'post' ? { ...social, found: marks.slice(0, 20) } : social
    hits.push({
      conversation: null,
      social: about,
      kind,
      role: null,
      time,
      snippet: snippetOf(text, query),
      score: scoreOf(text, marks),
    })
  }
  const wants = (part: typeof scope): boolean =>
    onlyChat ? part === 'messages' : circles ? part === 'posts' : scope === part || scope === 'social' || scope === 'all'

  if (wants('posts'))
    for (const id of new Set((await rows()).flatMap(({ post }) => post ?? []))) {
      const thread = await get(feed['feed.thread'], { id })
      if (!thread || (circles && !circles.some((circle) => circle === thread.post.circle?.id))) continue
      const { author, own, published, truncated, content } = thread.post
      const whole = (truncated && (await get(posts['posts.open'], { post: id }))) || content
      const title = content.title || null
      consider('post', textOf(whole), published, { id, post: id, own, title, person: author })
      for (const reply of thread.replies)
        consider('reply', reply.text, reply.published, { id: reply.id, post: id, own: reply.own, title, person: reply.author })
    }
  if (wants('messages'))
    for (const { id: chat, name } of (await get(chats['chats.list'], {}))?.items ?? []) {
      if (onlyChat && chat !== onlyChat) continue
      for (const { id, text, time, from: person } of (await get(chats['chats.messages'], { chat }))?.items ?? [])
        consider('chat', text, time, { id, chat, title: name || null, person })
    }
  if (wants('people')) {
    const lists = await Promise.all(relations.map((relation) => get(people['people.list'], { relation })))
    for (const person of new Map(lists.flatMap((page) => page?.items ?? []).map((one) => [one.id, one])).values())
      consider('person', `${person.name} @${person.handle}`, null, { id: person.id, title: null, person })
  }
  return hits
}
