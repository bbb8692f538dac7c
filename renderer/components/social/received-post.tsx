import { useState } from 'react'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import type { PostContent } from '../../../node-core/contract/social/post.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from './controls.tsx'
import { PostBody } from './post-body.tsx'

interface Props {
  post: { id: string; content: PostContent; truncated?: boolean | undefined; limited?: boolean | undefined }
  /** Reads the version in a consent request. */
  review?: true
  limit?: number | undefined
}

/** A stored post, with a button that loads the rest of an excerpt. */
export function ReceivedPost({ post: { id, content, truncated, limited }, review, limit }: Props) {
  const text = useText()
  const { download } = useClient()
  const [whole, setWhole] = useState<PostContent>()
  const partial = truncated || limited
  const isCut = !whole && (partial || content.units.length > (limit ?? Number.POSITIVE_INFINITY))
  return (
    <>
      <PostBody
        content={whole ?? content}
        limit={isCut ? limit : undefined}
        loadFile={async (index) => (await download(posts['posts.file'], { post: id, index, review })).blob()}
      />
      {isCut && (
        <div>
          <ActionButton
            kind="quiet"
            label={text(limited ? 'social.open.limited' : 'social.open')}
            action={async (call) => setWhole(partial ? await call(posts['posts.open'], { post: id, review }) : content)}
          />
        </div>
      )}
    </>
  )
}
