import { Download, FileX2, Paperclip } from 'lucide-react'
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { inertTypes, store } from '../../../../node-core/contract/api/store.ts'
import type { Unit } from '../../../../node-core/view/unit.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import type { InertType } from '../../../queries/library/blobs.ts'
import { IconButton } from '../../button.tsx'
import { formatBytes } from '../../format/bytes.ts'
import { saveFile } from '../../save-file.ts'
import css from './attachment.module.css'
import { ExtractedText } from './extracted-text.tsx'
import { FileError } from './file-error.tsx'
import { Picture } from './picture.tsx'
import { Player } from './player.tsx'

/** The media type for safe inline display, or undefined if download-only. */
export const shownAs = (mime: string, kind: 'image' | 'audio' | 'video'): InertType | undefined =>
  inertTypes.find((type) => type === mime.split(';')[0]?.trim().toLowerCase() && type.startsWith(`${kind}/`))

/** A downloadable attachment, shown inline when safe. */
export function Attachment({ unit }: { unit: Unit }) {
  const { file, name = '' } = unit
  if (!file) return null
  const { kind, blob } = file
  const type = kind === 'file' || !blob ? undefined : shownAs(file.mime, kind)
  return (
    <div className={css.attachment}>
      {blob && type && kind === 'image' && <Picture file={file} type={type} name={name} />}
      {blob && type && (kind === 'audio' || kind === 'video') && <Player file={file} type={type} name={name} kind={kind} />}
      {!(type && kind === 'image') && <FileLine unit={unit} />}
      {unit.text && <ExtractedText unit={unit} />}
    </div>
  )
}

/** A file's name, type, size and download button, or a note that the export lacked it. */
function FileLine({ unit: { file, name = '' } }: { unit: Unit }) {
  const text = useText()
  const intl = useIntl()
  const { download } = useClient()
  const [error, setError] = useState<unknown>()
  if (!file) return null
  const { blob, mime, size } = file
  const save = () => {
    if (!blob) return
    setError(undefined)
    const take = (signal: AbortSignal) =>
      download(store['blobs.get'], { blob, name: name.trim().slice(0, 200) || 'file' }, signal)
    saveFile(name || 'file', take, { signal: new AbortController().signal }).catch(setError)
  }
  const about = [mime, size === undefined ? '' : formatBytes(size, intl)].filter(Boolean).join(' · ')
  return (
    <>
      <div className={css.file} data-missing={!blob}>
        {blob ? <Paperclip size={16} aria-hidden /> : <FileX2 size={16} aria-hidden />}
        <div className={css.what}>
          <span dir="auto">{name || text('content.file')}</span>
          <small>{blob ? about : text('content.file.missing')}</small>
        </div>
        {blob && (
          <IconButton label={text('content.file.save', { name: name || text('content.file') })} onClick={save}>
            <Download size={16} aria-hidden />
          </IconButton>
        )}
      </div>
      {error !== undefined && <FileError file={file} name={name} error={error} again={save} />}
    </>
  )
}
