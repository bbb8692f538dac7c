import type { AssistantReads } from '../../../node-core/contract/api/fields.ts'
import { useText } from '../../app/language/language.tsx'
import { Choice } from '../forms/choice.tsx'

const choices = ['sessions', 'all'] as const

/** Chooses how much of the library an assistant or token may read. */
export function ReadsChoice(props: { value: AssistantReads; change: (value: AssistantReads) => void; quiet?: boolean }) {
  const text = useText()
  const options = choices.map((value) => ({
    value,
    label: text(`readers.choice.${value}`),
    more: text(`readers.choice.${value}.more`),
  }))
  return <Choice label={text('readers.choice')} options={options} {...props} />
}
