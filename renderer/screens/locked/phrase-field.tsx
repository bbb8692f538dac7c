import { useId } from 'react'
import { phraseOnSheet } from '../../../node-core/contract/recovery-sheet.ts'
import { useText } from '../../app/language/language.tsx'
import fields from '../../components/forms/fields.module.css'
import css from './locked.module.css'

/** The recovery phrase input. */
export function PhraseField(props: { value: string; change: (typed: string) => void; focus?: boolean }) {
  const text = useText()
  const [field, count] = [useId(), useId()]
  return (
    <>
      <label htmlFor={field}>{text('locked.recover.field')}</label>
      <textarea
        id={field}
        className={`${fields.field} ${css.words}`}
        rows={4}
        value={props.value}
        maxLength={5000}
        autoComplete="off"
        autoCapitalize="none"
        spellCheck={false}
        dir="auto"
        aria-describedby={count}
        ref={props.focus ? focus : undefined}
        onChange={({ target }) => props.change(typedOrSheet(target.value))}
      />
      <small id={count} className={css.soft}>
        {text('restore.words.count', { count: wordsIn(props.value).length })}
      </small>
    </>
  )
}

/** A whole sheet that is pasted becomes its words. */
const typedOrSheet = (typed: string): string => (wordsIn(typed).length > 24 && parseRecoveryPhrase(phraseOnSheet(typed))) || typed

/** Autofocus, since the user just chose to enter the phrase. */
const focus = (field: HTMLTextAreaElement | null) => field?.focus()

/** Normalizes a typed phrase, ignoring case, character width and numbering. Undefined unless it has 24 words. */
export function parseRecoveryPhrase(typed: string): string | undefined {
  const words = wordsIn(typed)
  return words.length === 24 ? words.join(' ') : undefined
}

const wordsIn = (typed: string): readonly string[] =>
  typed
    .normalize('NFKD')
    .toLowerCase()
    .match(/[a-z]+/g) ?? []
