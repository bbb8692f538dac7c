/** The preview's second list: words that may be names. One tap hides a word everywhere. */
import { EyeOff } from 'lucide-react'
import { useState } from 'react'
import type { SharePreview, ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../button.tsx'
import own from './share.module.css'
import { toggled } from './share-policy.tsx'
import css from './social.module.css'

const SHOWN_AT_FIRST = 20

interface Props extends Pick<SharePreview, 'otherWords' | 'moreWords'>, Pick<ShareSource, 'accept'> {
  change(changes: ShareSource): void
}

export function OtherWords({ otherWords, moreWords, accept = [], change }: Props) {
  const text = useText()
  const [isExpanded, setExpanded] = useState(false)
  const shown = otherWords.filter(({ id }, at) => isExpanded || at < SHOWN_AT_FIRST || accept.includes(id))
  return (
    <fieldset className={css.group}>
      <legend>{text('redaction.other')}</legend>
      <p className={css.soft}>{text('redaction.other.hint')}</p>
      <div className={`${own.chips} ${own.words}`}>
        {shown.map(({ id, text: word }) => (
          <label key={id} className={own.chip}>
            <input type="checkbox" checked={accept.includes(id)} onChange={() => change({ accept: toggled(accept, id) })} />
            {accept.includes(id) && <EyeOff size={14} aria-hidden />}
            <bdi>{word}</bdi>
          </label>
        ))}
      </div>
      {isExpanded && moreWords && <p className={css.soft}>{text('redaction.other.unlisted', { count: moreWords })}</p>}
      {otherWords.length > SHOWN_AT_FIRST && (
        <Button kind="quiet" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          {text(isExpanded ? 'redaction.other.fewer' : 'redaction.other.all', { count: otherWords.length })}
        </Button>
      )}
    </fieldset>
  )
}
