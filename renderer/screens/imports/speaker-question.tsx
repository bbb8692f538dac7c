import { useId } from 'react'
import type { SpeakerAnswer } from '../../../node-core/contract/library/speakers.ts'
import type { SpeakerChoice } from '../../../node-core/text/speaker-labels.ts'
import { useText } from '../../app/language/language.tsx'
import css from './speaker-question.module.css'

interface SpeakerQuestionProps {
  choices: readonly SpeakerChoice[]
  answer: SpeakerAnswer | undefined
  choose(answer: SpeakerAnswer): void
}

/** Asks who the person is in a file or a paste whose speakers are unclear. Each choice shows words that would be theirs. */
export function SpeakerQuestion({ choices, answer, choose }: SpeakerQuestionProps) {
  const text = useText()
  const group = useId()
  const options: { answer: SpeakerAnswer; name: string; example?: string }[] = [
    ...choices.flatMap(({ speakers }) =>
      speakers.map(({ label, example }, at) => ({
        answer: { me: label, assistant: speakers[1 - at]?.label },
        name: text('imports.speakers.me', { label }),
        example,
      })),
    ),
    { answer: { document: true }, name: text('imports.speakers.whole') },
  ]
  return (
    <fieldset className={css.question}>
      <legend>{text('imports.speakers.who')}</legend>
      {options.map((option) => (
        <label key={JSON.stringify(option.answer)}>
          <input
            type="radio"
            name={group}
            checked={JSON.stringify(option.answer) === JSON.stringify(answer)}
            onChange={() => choose(option.answer)}
          />
          <span>
            <bdi>{option.name}</bdi>
            {option.example && <q dir="auto">{option.example}</q>}
          </span>
        </label>
      ))}
    </fieldset>
  )
}
