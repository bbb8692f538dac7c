import { useMemo } from 'react'
import { useIntl } from 'react-intl'
import { Sources } from '../../../../node-core/view/markdown/elements.ts'
import { useText } from '../../../app/language/language.tsx'
import { UnitContent } from '../../../components/content/unit-content.tsx'
import { sourceName } from '../../../components/format/source-name.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useTitle } from '../../../queries/library/first-words.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { unitForDisplay } from '../transcript/edits.ts'
import { rowsOf } from '../transcript/rows.ts'
import { useSpeaker } from '../transcript/speaker.ts'
import type { Annotations } from '../use-annotations.ts'
import { Paper } from './paper.tsx'
import css from './print-view.module.css'

interface PrintLayoutProps {
  readonly conversation: Conversation
  /** Undefined while loading. */
  readonly units: readonly Unit[] | undefined
  /** Includes user edits, which are printed instead of the originals. */
  readonly annotations: Annotations
  /** Number of units to render so far. */
  readonly shown: number
  readonly showHidden: boolean
  /** Printed and total unit counts, if truncated. */
  readonly left?: { readonly count: number; readonly total: number } | undefined
}

export function PrintLayout({ conversation, units, annotations, shown, showHidden, left }: PrintLayoutProps) {
  const text = useText()
  const intl = useIntl()
  const { source, models, created } = conversation
  const day = (time: number) => intl.formatDate(time, { dateStyle: 'long' })
  const facts = [sourceName(source, text), ...models.slice(0, 3), ...(created === null ? [] : [day(created)])]
  return (
    <Paper isReady={units !== undefined && shown >= units.length}>
      <h1 dir="auto">{useTitle(conversation.id, conversation.title)}</h1>
      <p className={css.facts}>{facts.join(' · ')}</p>
      {units && (
        <Printed units={units} annotations={annotations} shown={shown} conversation={conversation} showHidden={showHidden} />
      )}
      {left && <p className={css.facts}>{text('reader.print.limit', left)}</p>}
    </Paper>
  )
}

function Printed({
  units,
  annotations,
  shown,
  conversation,
  showHidden,
}: {
  units: readonly Unit[]
  annotations: Annotations
  shown: number
  conversation: Conversation
  showHidden: boolean
}) {
  const text = useText()
  const intl = useIntl()
  const speaker = useSpeaker(conversation)
  const drawn = useMemo(() => units.map((unit) => unitForDisplay(unit, annotations.editsOf(unit.id))), [units, annotations])
  // Omit collapsed system and tool messages.
  const rows = useMemo(
    () => rowsOf({ total: drawn.length, at: (index) => drawn[index] }, { opened: new Set(), showHidden }),
    [drawn, showHidden],
  )
  return drawn.slice(0, shown).map((unit, index) => {
    const row = rows.at(index)
    if (row.kind !== 'unit') return null
    return (
      <div key={unit.id} className={css.unit} data-role={unit.role}>
        {row.named && (
          <h2>
            {speaker(unit)}
            {unit.time !== undefined && <time>{intl.formatDate(unit.time, { dateStyle: 'medium', timeStyle: 'short' })}</time>}
          </h2>
        )}
        <UnitContent unit={unit} around={row.around} under={row.under} />
        <Cited unit={unit} />
        {unit !== units[index] && <p className={css.facts}>{text('reader.edit.made')}</p>}
      </div>
    )
  })
}

/** Lists inline citations, which are popovers on screen. Whole-text sources are already listed. */
function Cited({ unit: { citations = [] } }: { unit: Unit }) {
  const placed = citations.filter(({ end }) => end !== undefined)
  const sources = [...new Map(placed.map((citation) => [citation.number, citation])).values()]
  return sources.length > 0 && <Sources citations={sources} />
}
