/** Answers `related.list` from the library's index and that of the posts. */

import { MAX_RELATED, type Related, type related } from '../../contract/api/social/related.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handler } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { endsOf, type RelatedInput, type RelatedOutput, talk } from '../../library/search/index.ts'
import type { Posts } from './find-posts.ts'
import { SEPARATOR } from './passages.ts'
import type { IndexedPost } from './source.ts'

type Asked = Omit<RelatedInput, 'open'>
export type RelatedInLibrary = (call: ScopedCall, input: Asked, signal: AbortSignal) => Promise<RelatedOutput>
type Scored = Related & { score: number }

/** The posts with most of the subject's telling words are looked at, and a few of them are read. */
const POSTS_CONSIDERED = 50
const POSTS_READ = 6
const WORDS_ASKED = 12
const MIN_WORDS = 3

export function relatedHandler(
  { index, texts: postTexts }: Posts,
  inLibrary: RelatedInLibrary,
): Handler<(typeof related)['related.list']> {
  /** The posts that may be suggested or have suggestions now. */
  const postsOf = async ({ account, scope }: ScopedCall): Promise<IndexedPost[]> =>
    (await index.select(account, { closed: await closedPosts(scope), withoutReplies: true })).documents.filter(
      ({ isSuggestible }) => isSuggestible,
    )

  async function read(account: Did, post: IndexedPost) {
    const view = await post.part.source.view(account, post.id)
    const text = view && (await postTexts.shown(account, post))?.join(SEPARATOR)
    return view && text ? { view, text: endsOf(text), time: post.time || null } : undefined
  }

  async function postsLike(call: ScopedCall, input: Asked, { words }: RelatedOutput, signal: AbortSignal): Promise<Scored[]> {
    const asked = words.slice(0, WORDS_ASKED).map(({ word }) => `"${word}"`)
    const query = { q: asked.join(' '), prefix: false, nearest: true, roles: talk, limit: POSTS_CONSIDERED }
    const { hits } = await index.repairing(call.account, async () => index.rank({ ...call, signal }, await postsOf(call), query))
    const posts = []
    for (const { post: document, clauses = 0 } of hits) {
      const post = asked.filter((_, at) => clauses & (1 << at)).length >= MIN_WORDS && (await read(call.account, document))
      if (post && posts.push(post) === POSTS_READ) break
    }
    if (posts.length === 0) return []
    const { texts } = await inLibrary(call, { ...input, texts: posts.map(({ text }) => text) }, signal)
    return posts.flatMap(({ view: { id, title, person }, time }, at) => {
      const similarity = texts[at]
      return similarity ? { ...similarity, post: { id, author: person }, title, time } : []
    })
  }

  async function subjectOf(call: ScopedCall, post: string | undefined) {
    for (const document of await postsOf(call)) {
      const found = document.id === post && (await read(call.account, document))
      if (found) return { text: found.text }
    }
    return undefined
  }

  return async ({ conversation, post }, call) => {
    const { signal } = call
    if (!conversation === !post) throw new VivimError('bad-request', 'Give either a conversation or a post.')
    const subject = conversation ? { conversation } : await subjectOf(call, post)
    if (!subject) return { items: [], next: null }
    const input = { subject }
    const library = await inLibrary(call, input, signal)
    const own = library.conversations.map(
      ({ conversation: { id, source, title }, ...rest }): Scored => ({ ...rest, conversation: { id, source }, title }),
    )
    const byScore = (a: Scored, b: Scored): number => b.score - a.score
    // Your own conversations on a subject would otherwise crowd out a friend's, which you are less likely to know.
    const [best, ...others] = conversation ? (await postsLike(call, input, library, signal)).sort(byScore) : []
    const items = [...(best ? [best] : []), ...[...own, ...others].sort(byScore)].slice(0, MAX_RELATED)
    return { items: items.map(({ score: _, ...item }) => item), next: null }
  }
}
