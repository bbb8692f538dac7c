import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import type { SharePreview } from '../../node-core/contract/api/social/share-preview.ts'
import type { ShareSource } from '../../node-core/contract/api/social/shares.ts'
import { store } from '../../node-core/contract/api/store.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { useClient } from '../app/client-context.tsx'
import type { LoadFile } from '../components/social/posts/post-body.tsx'

/** Loads a preview's attachments from the library, because no package exists yet. */
export function usePreviewFiles({ content, files }: SharePreview, pictures: ShareSource['pictures']): LoadFile {
  const { call, download } = useClient()
  return async (index) => {
    const file = files.find(({ attachment }) => attachment === index)
    // Added pictures come after the conversation's files.
    const blob = file
      ? (await call(conversations['units.get'], { unit: file.unit })).file?.blob
      : pictures?.at(index - content.attachments.length)?.blob
    if (!blob) throw new VivimError('blob-not-found')
    return (await download(store['blobs.get'], { blob })).blob()
  }
}
