import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { PageSection } from '../../components/parts.tsx'
import { HideByDefault } from '../../components/social/sharing/hide-by-default.tsx'
import { useSnapshot } from '../../queries/api.ts'

/** Edits the words that are redacted from every share. A device that may not share does not see it. */
export function RedactedWords() {
  const text = useText()
  const { data } = useSnapshot('redacted-words', shares['shares.get-words'], {})
  if (!data) return null
  const linesOf = (value: string): string[] => value.split('\n').filter((line) => line.trim())
  return (
    <PageSection title={text('redaction.words')}>
      <HideByDefault label={text('redaction.personal.always')} />
      <Form
        keep
        submit={text('redaction.words.save')}
        action={(call, field) => call(shares['shares.set-words'], { words: linesOf(field('words')) })}
      >
        <TextArea name="words" rows={5} label={text('redaction.words.label')} defaultValue={data.words.join('\n')} />
      </Form>
    </PageSection>
  )
}
