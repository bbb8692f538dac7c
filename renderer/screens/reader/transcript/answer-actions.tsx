import { Copy, Star } from 'lucide-react'
import { useText } from '../../../app/language/language.tsx'
import { Button, IconButton } from '../../../components/button.tsx'
import { useRowActions } from '../actions.ts'
import css from './answer-actions.module.css'

/** Copy and Star, below the answer that ends at `index`. */
export function AnswerActions({ index, starred }: { index: number; starred: boolean }) {
  const text = useText()
  const actions = useRowActions()
  return (
    <div className={css.actions}>
      <Button kind="quiet" aria-label={text('reader.answer.copy')} onClick={() => actions.copyAnswer(index)}>
        <Copy size={16} aria-hidden />
        <span>{text('reader.chosen.copy')}</span>
      </Button>
      <IconButton label={text('reader.answer.star')} aria-pressed={starred} onClick={() => actions.starAnswer(index)}>
        <Star size={16} fill={starred ? 'currentColor' : 'none'} aria-hidden />
      </IconButton>
    </div>
  )
}
