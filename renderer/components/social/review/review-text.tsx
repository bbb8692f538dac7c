/** Everything that a share sends, with each find marked where it stands. */

import { type KeyboardEvent, memo, type ReactNode, type SyntheticEvent, useMemo } from 'react'
import type { MarkedText, SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { assistantName } from '../../../../node-core/contract/library/assistant-name.ts'
import { shownHighlight } from '../../../../node-core/contract/social/card.ts'
import { headingLine, isPartHeading } from '../../../../node-core/contract/social/parts.ts'
import type { PostUnit } from '../../../../node-core/contract/social/post.ts'
import { isSummaryUnit } from '../../../../node-core/text/tools/shared-summary.ts'
import { fencedShape, shapeOf } from '../../../../node-core/view/artifact-shape.ts'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { Result } from '../../../../node-core/view/made/result.ts'
import { summaryBlockOf } from '../../../../node-core/view/summary-block.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePreviewFiles } from '../../../queries/preview-files.ts'
import { appKit } from '../../content/kit.ts'
import { filesOf } from '../posts/post-body.tsx'
import { Marked, MarkState } from './marked-text.tsx'
import css from './review.module.css'
import { textsOf } from './selection.ts'
import { turnStarts } from './trim.ts'
import { EditingContext, Paragraph, TrimmableTurn } from './trim-controls.tsx'
import type { Review } from './use-review.ts'

const steps: Record<string, 1 | -1> = { ArrowDown: 1, ArrowRight: 1, j: 1, ArrowUp: -1, ArrowLeft: -1, k: -1 }
/** Units that recipients see folded, and as they are written. */
const folded = new Set<PostUnit['kind']>(['tool-call', 'tool-result', 'reasoning', 'unknown'])

export function ReviewText({ review, preview }: { review: Review; preview: SharePreview }) {
  const text = useText()
  const { taps, current, marked } = review
  const state = useMemo(() => ({ taps, current }), [taps, current])
  const markOf = ({ target }: SyntheticEvent) => (target as HTMLElement).closest<HTMLElement>('[data-find]')
  function toggle(mark: HTMLElement | null): void {
    if (mark) review.toggle({ id: mark.dataset['find'] ?? '', hidden: mark.ariaPressed === 'true' })
  }
  function onKeyDown(event: KeyboardEvent): void {
    const mark = markOf(event)
    // Elsewhere the arrow keys scroll.
    const by = mark || event.key.length === 1 ? steps[event.key] : undefined
    if (event.shiftKey || event.ctrlKey || event.metaKey || event.altKey) return
    if (by) review.step(by)
    else if (mark && (event.key === 'Enter' || event.key === ' ')) toggle(mark)
    else return
    event.preventDefault()
  }
  return (
    <section
      data-preview
      className={`v-post ${css.text}`}
      hidden={review.isListOpen}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must reach it, to scroll it and to step through its marks.
      tabIndex={0}
      aria-label={text('social.share.preview')}
      // A press that ends a selection is no tap.
      onClick={(event) => getSelection()?.isCollapsed !== false && toggle(markOf(event))}
      onKeyDown={onKeyDown}
    >
      <KitContext value={appKit}>
        <MarkState value={state}>
          <EditingContext value={review.editing}>
            <Content preview={preview} marked={marked} pictures={review.source.pictures} />
          </EditingContext>
        </MarkState>
      </KitContext>
    </section>
  )
}

interface ContentProps extends Pick<ShareSource, 'pictures'> {
  preview: SharePreview
  marked: readonly MarkedText[]
}

const Content = memo(function Content({ preview, marked, pictures }: ContentProps) {
  const { content, files, unitIds } = preview
  const highlight = shownHighlight(preview.highlight)
  const text = useText()
  const textAt = textsOf(content, files, marked)
  const show = (place: string, isMarkdown = false): ReactNode =>
    textAt(place).text && <Marked {...textAt(place)} isMarkdown={isMarkdown} />
  const ifMarked = (place: string): ReactNode => textAt(place).marks.length > 0 && show(place)
  const fold = (title: ReactNode, place: string): ReactNode => (
    <details className={css.fold} open={textAt(place).marks.length > 0}>
      <summary>{title}</summary>
      <div className={css.code}>{show(place)}</div>
    </details>
  )
  const loadFile = usePreviewFiles(preview, pictures)
  const attachment = (index: number): ReactNode => (
    <div key={index}>
      {ifMarked(`attachments.${index}.name`)}
      {textAt(`attachments.${index}.text`).text
        ? fold(content.attachments[index]?.name, `attachments.${index}.text`)
        : filesOf(content, loadFile)(index)}
      {ifMarked(`attachments.${index}.alt`)}
    </div>
  )
  /** Drawn from the redacted text. The source is open if it has finds, and for a page, which can hold data that it does not display. */
  function result({ kind, text: whole, code = whole, language, title, doubt }: PostUnit, index: number): ReactNode {
    const shape = kind === 'artifact' ? shapeOf('', language) : kind === 'code' && fencedShape(language, code)
    if (!shape) return undefined
    const place = `units.${index}.text`
    const showsSource = shape === 'page' || shape === 'component' || textAt(place).marks.length > 0
    return (
      <div key={place}>
        {ifMarked(`units.${index}.name`)}
        {ifMarked(`units.${index}.title`)}
        <Result
          shape={shape}
          language={language}
          title={title}
          doubt={doubt}
          showsSource={showsSource}
          id={`preview ${unitIds?.[index] ?? index}`}
          source={code}
          sourceView={shape !== 'text' && <div className={css.code}>{show(place)}</div>}
        >
          {shape === 'text' && show(place, true)}
        </Result>
      </div>
    )
  }
  function unit({ kind, name, attachment: file }: PostUnit, index: number): ReactNode {
    if (kind === 'attachment') return attachment(file ?? -1)
    const place = `units.${index}.text`
    const label = kind === 'tool-result' ? text('content.tool.result', { name: name ?? '' }) : name
    const block = kind === 'code' && summaryBlockOf(name)
    return (
      <div key={place}>
        {block && <p className={css.blockLabel}>{text(block.label)}</p>}
        {ifMarked(`units.${index}.name`)}
        {show(`units.${index}.title`)}
        {folded.has(kind)
          ? fold(kind === 'reasoning' ? text('content.reasoning') : label || text('content.unknown'), place)
          : show(place, kind !== 'html')}
      </div>
    )
  }
  const headings = content.units.flatMap((one, index) => (isPartHeading(one) ? index : []))
  /** A heading's marks are positions in its plain text, which has no number. */
  function heading(one: PostUnit, index: number): ReactNode {
    const place = `units.${index}.text`
    return (
      <h2 key={place} className={`v-part ${css.part}`} dir="auto">
        {textAt(place).marks.length > 0 ? (
          <>
            {Number.parseInt(headingLine(one), 10)}. {show(place)}
          </>
        ) : (
          headingLine(one)
        )}
      </h2>
    )
  }
  const usualModel = headings.length > 0 ? undefined : content.model
  const starts = turnStarts(preview)
  const messages: { head: PostUnit; role: Exclude<PostUnit['role'], 'tool'>; start: number; units: ReactNode[] }[] = []
  for (const [index, one] of content.units.entries()) {
    const role = one.role === 'tool' || folded.has(one.kind) ? 'assistant' : one.role
    if (messages.at(-1)?.role !== role || (one.first && role === 'user') || index === starts[0] || headings.includes(index - 1))
      messages.push({ head: one, role, start: index, units: [] })
    const isHighlight = highlight !== undefined && index >= highlight.unit && index <= highlight.lastUnit
    messages.at(-1)?.units.push(
      <Paragraph key={index} index={index} isHighlight={isHighlight}>
        {result(one, index) ?? unit(one, index)}
      </Paragraph>,
    )
  }
  const turns = Map.groupBy(messages, ({ head, start }) =>
    starts.findLastIndex((first) => first <= (isPartHeading(head) ? start + 1 : start)),
  )
  const loose = [...content.attachments.keys()].filter((index) => !content.units.some((one) => one.attachment === index))
  return (
    <>
      {content.warning && <div className={css.warning}>{show('warning')}</div>}
      {show('comment', true)}
      {content.quote && <blockquote className="v-prompt">{show('quote.text')}</blockquote>}
      {content.title && <div className="v-title">{show('title')}</div>}
      {[...turns].map(([turn, own]) => (
        <TrimmableTurn key={`${unitIds?.[starts[turn] ?? -1]} ${own[0]?.role}`} turn={turn} count={starts.length}>
          {own.map(({ head, role, start, units }) =>
            isPartHeading(head) ? (
              heading(head, start)
            ) : (
              <div key={start} className={role === 'user' ? 'v-turn v-prompt' : 'v-turn'}>
                <p className="v-speaker" title={role === 'assistant' ? (head.model ?? usualModel) : undefined}>
                  {isSummaryUnit(head)
                    ? text('content.summary')
                    : (role === 'assistant' && assistantName(head.model ?? usualModel ?? '')) || text(`content.speaker.${role}`)}
                </p>
                {units}
              </div>
            ),
          )}
        </TrimmableTurn>
      ))}
      {content.stepsNotShared ? (
        <p className="v-not-shared">{text('content.not-shared', { count: content.stepsNotShared })}</p>
      ) : null}
      {loose.map(attachment)}
    </>
  )
})
