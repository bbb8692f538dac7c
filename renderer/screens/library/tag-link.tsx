import { Link } from 'wouter'
import { presetTag } from '../passages/passage-links.ts'
import { presetLibrary } from './library-state.ts'

/** A conversation's tag opens the library filtered by it, and a passage's tag opens the passages that have it. */
export const TagLink = ({ tag, target }: { tag: string; target: string }) => {
  const isPassage = target.includes('-')
  return (
    <Link href={isPassage ? '/passages' : '/'} onClick={() => (isPassage ? presetTag(tag) : presetLibrary({ tag: [tag] }))}>
      <bdi>{tag}</bdi>
    </Link>
  )
}
