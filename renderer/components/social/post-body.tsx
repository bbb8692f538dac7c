/** A post's content. The feed, the share preview and the link viewer all render it with this component. */
import { useMutation } from '@tanstack/react-query'
import { useId } from 'react'
import type { MessageId, UnitId } from '../../../node-core/contract/ids.ts'
import type { PostAttachment, PostContent } from '../../../node-core/contract/post.ts'
import { useText } from '../../app/language.tsx'
import { Button } from '../button.tsx'
import { Markdown } from '../content/markdown/markdown.tsx'
import { UnitContent } from '../content/unit-content.tsx'
import { ErrorNotice } from '../notice.tsx'
import { downloadBlob } from '../save-file.ts'
import { Fold } from './controls.tsx'
import css from './social.module.css'
import { useImage } from './use-image.ts'

/** Some services use a summary of several sentences as the title. */
const LONG_TITLE = 80

export type LoadFile = (index: number) => Promise<Blob>

/** `expanded` shows the content despite a content warning. `limit` caps the number of units. */
export function PostBody({
  content,
  loadFile,
  expanded,
  limit,
}: {
  content: PostContent
  loadFile: LoadFile
  expanded?: boolean
  limit?: number | undefined
}) {
  const text = useText()
  const id = useId()
  const { title, comment, warning, model, attachments, quote } = content
  const units = content.units.map((unit, n) => ({ ...unit, id: `${id}-${n}` as UnitId, message: id as MessageId, part: 0 }))
  const file = (index: number) =>
    attachments[index] && (
      <PostFile key={`${index} ${attachments[index].size}`} file={attachments[index]} load={() => loadFile(index)} />
    )
  const body = (
    <>
      {comment && <Markdown text={comment} id={id} />}
      {quote && (
        <blockquote className={css.prompt} dir="auto">
          {quote.text}
        </blockquote>
      )}
      {(title || units.length > 0) && (
        <div className={css.conversation}>
          {title && (
            <h2 className={css.title} data-long={title.length > LONG_TITLE || undefined} dir="auto">
              {title}
            </h2>
          )}
          {units.slice(0, limit).map((unit) => (
            <div key={unit.id} className={unit.role === 'user' ? css.prompt : undefined}>
              {unit.first && (
                <p className={css.soft}>
                  {(unit.role === 'assistant' && (unit.model ?? model)) || text(`social.speaker.${unit.role}`)}
                </p>
              )}
              {unit.kind === 'attachment' ? file(unit.attachment ?? -1) : <UnitContent unit={unit} />}
            </div>
          ))}
        </div>
      )}
      {[...attachments.keys()].filter((index) => !units.some((unit) => unit.attachment === index)).map(file)}
    </>
  )
  if (!warning) return body
  const label = text('social.warning', { warning })
  return expanded ? (
    <>
      <b>{label}</b>
      {body}
    </>
  ) : (
    <Fold title={label}>{body}</Fold>
  )
}

function PostFile({ file: { kind, name, alt }, load }: { file: PostAttachment; load: () => Promise<Blob> }) {
  const text = useText()
  const image = useImage([useId()], kind === 'image' ? load : undefined)
  const save = useMutation({
    mutationFn: async () => downloadBlob(new Blob([await load()], { type: 'application/octet-stream' }), name),
  })
  if (image) return <img className={css.picture} src={image} alt={alt || name} />
  return (
    <div>
      <Button onClick={() => save.mutate()}>{text('social.download', { name })}</Button>
      {save.error && <ErrorNotice error={save.error} />}
    </div>
  )
}
