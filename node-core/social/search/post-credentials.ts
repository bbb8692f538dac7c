/** The positions of the credentials in posts. They are stored encrypted, and hold none of a post's words. */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { withoutCutWord } from '../../contract/library/title.ts'
import { bareSecrets, findCredentials } from '../../library/redaction/index.ts'
import { CREDENTIAL_RULES, type Position } from '../../text/found-credentials.ts'
import type { Passage } from './passages.ts'
import type { IndexedPost, PostDocument } from './source.ts'

/** A restored store numbers its posts again, so the number alone does not name a version. */
const stampOf = ({ number, revision, length }: IndexedPost): string => `${CREDENTIAL_RULES} ${number} ${revision} ${length}`

/** The positions refer to the passages. They are undefined if the post has changed. */
export function createPostCredentials(
  context: ContextWith<'clock' | 'storage'>,
  textOf: (account: Did, post: IndexedPost) => Promise<(PostDocument & { passages: Passage[] }) | undefined>,
): (account: Did, post: IndexedPost) => Promise<Position[] | undefined> {
  const cache = createCache<{ stamp: string; positions: Position[] }>(context, {
    name: 'search.post-credentials',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => ({ items: 100_000, bytes: 32 * 1024 * 1024 }),
  })
  const known = new WeakMap<IndexedPost, Position[]>()

  /** A post is read whole, because any turn may show a word to be a secret. */
  async function load(account: Did, post: IndexedPost): Promise<Position[] | undefined> {
    const isKept = post.circle !== undefined
    const stored = isKept ? await cache.get(account, post.id) : undefined
    if (stored?.stamp === stampOf(post)) return stored.positions
    const whole = await textOf(account, post)
    if (!whole) return undefined
    const { positions } = await findCredentials(
      whole.passages.map(({ text }) => text),
      bareSecrets(whole.content.units),
    )
    // No rule detects half a password at the end of a cut title, which is the first passage.
    const { title = '' } = whole.content
    const start = Math.max(withoutCutWord(title, title, '').length, positions.findLast(({ at }) => at === 0)?.end ?? 0)
    if (start < title.length) {
      positions.push({ at: 0, start, end: title.length, text: '…' })
      positions.sort((a, b) => a.at - b.at)
    }
    // A search must also work on a full disk.
    if (isKept) await cache.put(account, post.id, { stamp: stampOf(post), positions }).catch(ignoreErrors())
    return positions
  }

  return async (account, post) => {
    const positions = known.get(post) ?? (await load(account, post))
    if (positions) known.set(post, positions)
    return positions
  }
}
