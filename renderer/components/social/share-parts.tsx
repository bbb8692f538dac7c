/** Chooses the messages and paragraphs of a conversation that a share includes. */

import { ListChecks } from 'lucide-react'
import { useState } from 'react'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { SharePreview } from '../../../node-core/contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { assistantName } from '../../../node-core/contract/library/assistant-name.ts'
import { isIncluded } from '../../../node-core/contract/social/share-choices.ts'
import { summaryOf } from '../../../node-core/view/tools/summary.ts'
import { type Text, useText } from '../../app/language/language.tsx'
import type { Unit } from '../../queries/library/units.ts'
import { usePages } from '../../queries/social.ts'
import { Button } from '../button.tsx'
import { plainText } from '../format/plain-text.ts'
import { Pending } from './controls.tsx'
import { isTicked, type Selection, withTicks } from './part-selection.ts'
import own from './share-parts.module.css'
import { toggled } from './share-policy.tsx'
import css from './social.module.css'

interface Props {
  conversation: ConversationId
  source: ShareSource
  change(selection: Selection): void
}

export const extentOf = ({ shared, total }: SharePreview['parts'], text: Text): string =>
  text(shared < total ? 'redaction.parts.some' : 'redaction.parts.whole')

/** `parts` is undefined while there is no preview. */
export function ShareParts({ parts, ...props }: Props & { parts: SharePreview['parts'] | undefined }) {
  const text = useText()
  const [isOpen, setOpen] = useState(false)
  return (
    <div className={own.parts}>
      <div className={own.bar}>
        <span className={css.soft} role="status">
          {props.source.items?.length ? parts && extentOf(parts, text) : text('redaction.parts.empty')}
        </span>
        <Button aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <ListChecks size={16} aria-hidden />
          {text('redaction.parts.choose')}
        </Button>
      </div>
      {isOpen && <PartList {...props} />}
    </div>
  )
}

function wordsOf({ kind, title, name, text: markdown, code }: Unit, text: Text): string {
  const formula = text('places.formula')
  return title || name || (kind === 'math' ? formula : (code?.slice(0, 200).trim() ?? plainText(markdown, formula)))
}

function leftOutWords(unit: Unit, text: Text): string {
  if (unit.kind === 'tool-call') return [unit.name, summaryOf(unit.data ?? unit.text)].filter(Boolean).join(': ')
  if (unit.kind === 'tool-result') return text('content.tool.result', { name: unit.name ?? '' })
  return unit.kind === 'reasoning' ? text('content.reasoning') : wordsOf(unit, text)
}

/** The same label as in the preview and the post. */
const speakerOf = ({ role, model }: Unit, text: Text): string =>
  role === 'tool'
    ? text('library.role.tool')
    : (role === 'assistant' && assistantName(model ?? '')) || text(`content.speaker.${role}`)

const scrollIntoView = (list: HTMLElement | null): void => void list?.scrollIntoView({ block: 'nearest' })

function PartList({ conversation, source, change }: Props) {
  const text = useText()
  const { leaf } = source
  const { items: units, error, more } = usePages(conversations['conversations.units'], { conversation, leaf, limit: 100 })
  if (!units) return <Pending error={error} />
  // The last message may continue on the next page. Ticking it would share paragraphs that are not listed.
  const complete = [...Map.groupBy(units, ({ message }) => message).values()].slice(0, more ? -1 : undefined)
  const messages = complete.flatMap((parts) => {
    const [head] = parts
    const isOffered = (unit: Unit): boolean => Boolean(source.items?.includes(unit.id)) || isIncluded(unit, head ?? unit, source)
    const offered = parts.filter(isOffered)
    return head ? { head, parts: offered, leftOut: parts.filter((part) => !isOffered(part)) } : []
  })
  const all = messages.flatMap(({ parts }) => parts)
  return (
    <>
      <div className={css.row}>
        <Button kind="quiet" className={css.minor} onClick={() => change({ items: [conversation], omit: [] })}>
          {text('redaction.parts.all')}
        </Button>
        <Button kind="quiet" className={css.minor} onClick={() => change({ items: [], omit: [] })}>
          {text('redaction.parts.none')}
        </Button>
      </div>
      <div className={own.list} ref={scrollIntoView}>
        {messages.map(({ head, parts, leftOut }) => {
          const ticked = parts.filter((part) => isTicked(source, part)).map(({ id }) => id)
          const set = (ids: typeof ticked): void => change(withTicks(source, all, head.message, ids))
          const isAll = ticked.length === parts.length
          const speaker = head.author ?? speakerOf(head, text)
          return (
            <fieldset key={head.message} className={css.group} aria-label={speaker}>
              {parts.length > 0 && (
                <Tick
                  speaker={speaker}
                  words={parts.length === 1 && parts[0] ? wordsOf(parts[0], text) : ''}
                  state={isAll || (ticked.length > 0 && 'mixed')}
                  toggle={() => set(isAll ? [] : parts.map(({ id }) => id))}
                />
              )}
              {parts.length > 1 &&
                parts.map((part) => (
                  <Tick
                    key={part.id}
                    words={wordsOf(part, text) || '…'}
                    state={ticked.includes(part.id)}
                    toggle={() => set(toggled(ticked, part.id))}
                  />
                ))}
              {leftOut.map((part) => (
                <p key={part.id} className={own.leftOut}>
                  <b>{text('redaction.parts.left-out')}</b> <span dir="auto">{leftOutWords(part, text)}</span>
                </p>
              ))}
            </fieldset>
          )
        })}
        {more && <Button onClick={more}>{text('social.more')}</Button>}
      </div>
    </>
  )
}

function Tick({ speaker, words, state, toggle }: { speaker?: string; words: string; state: boolean | 'mixed'; toggle(): void }) {
  return (
    <label className={own.tick} data-nested={!speaker || undefined}>
      <input
        type="checkbox"
        checked={state === true}
        onChange={toggle}
        ref={(input) => {
          if (input) input.indeterminate = state === 'mixed'
        }}
      />
      {speaker && <b dir="auto">{speaker}</b>} <span dir="auto">{words}</span>
    </label>
  )
}
