import { Play } from 'lucide-react'
import { useState } from 'react'
import type { Unit } from '../../../../node-core/view/unit.ts'
import { useText } from '../../../app/language/language.tsx'
import { type InertType, useBlobUrl } from '../../../queries/library/blobs.ts'
import { Button } from '../../button.tsx'
import css from './attachment.module.css'
import { FileError } from './file-error.tsx'

type File = NonNullable<Unit['file']>

/** An audio or video player that downloads on demand. */
export function Player(props: { file: File; type: InertType; name: string; kind: 'audio' | 'video' }) {
  const text = useText()
  const [wanted, setWanted] = useState(false)
  const { address, error, isError, refetch } = useBlobUrl(props.file.blob, props.type, wanted)
  if (isError) return <FileError file={props.file} name={props.name} error={error} again={() => void refetch()} />
  if (!wanted)
    return (
      <Button onClick={() => setWanted(true)}>
        <Play size={16} aria-hidden />
        {text('content.play', { name: props.name })}
      </Button>
    )
  if (!address) return <p role="status">{text('app.loading')}</p>
  // biome-ignore lint/a11y/useMediaCaption: exports contain no captions.
  if (props.kind === 'audio') return <audio className={css.audio} src={address} controls autoPlay aria-label={props.name} />
  // biome-ignore lint/a11y/useMediaCaption: exports contain no captions.
  return <video className={css.video} src={address} controls autoPlay aria-label={props.name} />
}
