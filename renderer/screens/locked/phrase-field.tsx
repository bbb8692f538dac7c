import { phraseOnSheet } from '../../../node-core/contract/recovery-sheet.ts'
import { useText } from '../../app/language/language.tsx'
import { TextArea } from '../../components/forms/fields.tsx'

/** The recovery phrase input. */
export function PhraseField(props: { value: string; change: (typed: string) => void; focus?: boolean }) {
  const text = useText()
  return (
    <TextArea
      label={text('locked.recover.field')}
      more={text('restore.words.count', { count: wordsIn(props.value).length })}
      rows={4}
      value={props.value}
      autoCapitalize="none"
      spellCheck={false}
      ref={props.focus ? focus : undefined}
      onChange={({ target }) => props.change(typedOrSheet(target.value))}
    />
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
