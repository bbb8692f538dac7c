import { Link } from 'wouter'
import { DAY } from '../../../../node-core/contract/durations.ts'
import { sourceFacts } from '../../../../node-core/contract/library/sources.ts'
import { useText } from '../../../app/language/language.tsx'
import { sourceName } from '../../../components/format/source-name.ts'
import { useSources } from '../../../queries/library/sources.ts'
import { Section } from './section.tsx'

const STALE_WEEKS = 3

/** Says how to update each source that has brought nothing for weeks. */
export function StaleSources({ now }: { now: number }) {
  const text = useText()
  // The list beside the home has just read them.
  const { data } = useSources({ fresh: false })
  return (
    <Section title={text('library.home.stale')} first={2} layout="hints">
      {data?.items.flatMap(({ source, last }) => {
        const { steps, folders } = sourceFacts.find((one) => one.source === source) ?? {}
        const weeks = Math.floor((now - last) / (7 * DAY))
        if (weeks < STALE_WEEKS || !steps || source === 'vivim') return []
        const service = sourceName(source, text)
        return (
          <p key={source}>
            {text('library.home.stale.since', { service, weeks })}{' '}
            {text(folders ? 'library.home.stale.folder' : 'library.home.stale.export')}{' '}
            {steps.page ? (
              <a href={steps.page} target="_blank" rel="noopener noreferrer">
                {text('imports.steps.open', { service })}
              </a>
            ) : (
              <Link href="/import">{text('library.empty.import')}</Link>
            )}
          </p>
        )
      })}
    </Section>
  )
}
