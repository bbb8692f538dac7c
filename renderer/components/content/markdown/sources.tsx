import { useText } from '../../../app/language.tsx'
import type { Citation } from './citation-marks.ts'
import { ExternalLink, Footnote } from './elements.tsx'
import css from './markdown.module.css'

/** A citation number that opens its source. */
export const CitationNumber = ({ citation }: { citation: Citation }) => (
  <Footnote label={`${citation.number}`}>
    <Source citation={citation} />
  </Footnote>
)

/** Lists citations that apply to the whole text. */
export function Sources({ citations }: { citations: readonly Citation[] }) {
  const text = useText()
  return (
    <aside className={css.sources} aria-label={text('content.sources')}>
      <span>{text('content.sources')}</span>
      <ol>
        {citations.map((citation) => (
          <li key={citation.number} value={citation.number} dir="auto">
            <Source citation={citation} />
          </li>
        ))}
      </ol>
    </aside>
  )
}

function Source({ citation: { title, url, quote } }: { citation: Citation }) {
  const name = title ?? url ?? ''
  return (
    <>
      {name && <span dir="auto">{url ? <ExternalLink address={url}>{name}</ExternalLink> : name}</span>}
      {quote && (
        <q className={css.cited} dir="auto">
          {quote}
        </q>
      )}
    </>
  )
}
