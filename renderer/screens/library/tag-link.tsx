import { Link } from 'wouter'
import { presetLibrary } from './library-state.ts'

/** Opens the library filtered by a tag. */
export const TagLink = ({ tag }: { tag: string }) => (
  <Link href="/" onClick={() => presetLibrary({ tag: [tag] })}>
    <bdi>{tag}</bdi>
  </Link>
)
