import type { SocialHit } from '../../../node-core/contract/api/library/search.ts'
import { profilePath } from '../../components/social/people/person.tsx'

const MAX_WORDS = 20
const MAX_WORD_LENGTH = 200

/** Where a post, reply, chat message or person opens. */
export function socialAddressOf({ id, post, chat, found }: SocialHit): string {
  if (chat) return `/messages/${chat}#${id}`
  if (!post) return profilePath(id)
  const words = found?.length ? `?found=${found.map((range) => range.join('-')).join('.')}` : ''
  return `/post/${encodeURIComponent(post)}${post === id ? words : `#${id}`}`
}

/** The places of the found words in a post's address. The words themselves stay out of the browser's history. */
export const foundIn = (search: URLSearchParams): [from: number, to: number][] =>
  [...(search.get('found') ?? '').matchAll(/(\d+)-(\d+)/g)]
    .slice(0, MAX_WORDS)
    .map(([, from, to]) => [Number(from), Math.min(Number(to), Number(from) + MAX_WORD_LENGTH)])
