import { useQuery } from '@tanstack/react-query'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { PageSection } from '../../components/parts.tsx'
import { Form, TextArea } from '../../components/social/controls.tsx'

/** Edits the words that are redacted from every share. A device that may not share does not see it. */
export function RedactedWords() {
  const text = useText()
  const client = useClient()
  const { data } = useQuery({
    queryKey: ['redacted-words'],
    queryFn: ({ signal }) => client.call(shares['shares.get-words'], {}, signal),
    gcTime: 0,
  })
  if (!data) return null
  const linesOf = (value: string): string[] => value.split('\n').filter((line) => line.trim())
  return (
    <PageSection title={text('redaction.words')}>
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
