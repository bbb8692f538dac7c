import { Copy, Eraser, FileDown, MessageSquarePlus, Pencil, Tag, X } from 'lucide-react'
import { useRef, useState } from 'react'
import type { UnitId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button, IconButton } from '../../../components/button.tsx'
import { useFocusFallback } from '../../../components/hooks/use-focus-fallback.ts'
import { ShareButton } from '../../../components/social/sharing/share-button.tsx'
import { TagField } from '../header/tag-field.tsx'
import type { Stars } from '../stars.ts'
import css from './selection-bar.module.css'
import { StarButton } from './star-button.tsx'

/** Actions for the selected units. */
export function SelectionBar(props: {
  units: readonly UnitId[]
  stars: Stars
  copy: () => void
  note: () => void
  /** Undefined if the selection is not editable. */
  edit: (() => void) | undefined
  takeOut: (() => void) | undefined
  save: () => void
  clear: () => void
}) {
  const { units, copy, note, edit, takeOut, save, clear } = props
  const text = useText()
  const [tagging, setTagging] = useState(false)
  const last = useRef<HTMLButtonElement>(null)
  const kept = useFocusFallback(last)
  return (
    <div className={css.bar} role="toolbar" aria-label={text('reader.chosen.bar')} {...kept}>
      {tagging ? (
        <TagField targets={units} done={() => setTagging(false)} />
      ) : (
        <>
          <span className={css.count} role="status">
            {text('reader.chosen', { count: units.length })}
          </span>
          <Button kind="quiet" onClick={copy}>
            <Copy size={16} aria-hidden />
            <span>{text('reader.chosen.copy')}</span>
          </Button>
          <StarButton units={units} stars={props.stars} done={clear} />
          <Button kind="quiet" onClick={note}>
            <MessageSquarePlus size={16} aria-hidden />
            <span>{text('reader.chosen.note')}</span>
          </Button>
          {edit && (
            <Button kind="quiet" onClick={edit}>
              <Pencil size={16} aria-hidden />
              <span>{text('reader.chosen.edit')}</span>
            </Button>
          )}
          {takeOut && (
            <Button kind="quiet" onClick={takeOut}>
              <Eraser size={16} aria-hidden />
              <span>{text('reader.chosen.take-out')}</span>
            </Button>
          )}
          <Button kind="quiet" ref={last} onClick={() => setTagging(true)}>
            <Tag size={16} aria-hidden />
            <span>{text('reader.chosen.tag')}</span>
          </Button>
          <ShareButton label={text('social.share')} source={{ items: [...units] }} />
          <Button kind="quiet" onClick={save}>
            <FileDown size={16} aria-hidden />
            <span>{text('reader.chosen.save')}</span>
          </Button>
        </>
      )}
      <IconButton label={text('reader.chosen.clear')} onClick={clear}>
        <X size={16} aria-hidden />
      </IconButton>
    </div>
  )
}
