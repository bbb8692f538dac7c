import { type ReactNode, useId, useState } from 'react'
import type { PostAttachment, PostContent } from '../../../../node-core/contract/social/post.ts'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { Post } from '../../../../node-core/view/post.ts'
import { useText } from '../../../app/language/language.tsx'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { appKit } from '../../content/kit.ts'
import { ErrorNotice } from '../../notice.tsx'
import { downloadBlob } from '../../save-file.ts'
import { useImage } from '../use-image.ts'

export type LoadFile = (index: number) => Promise<Blob>

export const PostBody = ({ content, loadFile }: { content: PostContent; loadFile: LoadFile }) => (
  <KitContext value={appKit}>
    <Post content={{ ...content, units: [] }} file={filesOf(content, loadFile)} />
  </KitContext>
)

/** Renders a post's attachments by index. */
export const filesOf =
  ({ attachments }: PostContent, loadFile: LoadFile) =>
  (index: number): ReactNode =>
    attachments[index] && (
      <PostFile key={`${index} ${attachments[index].size}`} file={attachments[index]} load={() => loadFile(index)} />
    )

function PostFile({ file: { kind, name, alt }, load }: { file: PostAttachment; load: () => Promise<Blob> }) {
  const text = useText()
  const [hasFailed, setFailed] = useState(false)
  const loadPicture = (): Promise<Blob> =>
    load().catch((error: unknown) => {
      setFailed(true)
      throw error
    })
  const image = useImage([useId()], kind === 'image' ? loadPicture : undefined)
  const save = useWrite(async () => downloadBlob(new Blob([await load()], { type: 'application/octet-stream' }), name), {
    reload: false,
  })
  if (image) return <img className="v-picture" src={image} alt={alt || name} />
  return (
    <div data-pending={(kind === 'image' && !hasFailed) || undefined}>
      <Button onClick={() => save.run()}>{text('social.download', { name })}</Button>
      <ErrorNotice error={save.error} />
    </div>
  )
}
