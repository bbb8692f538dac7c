/** The reader, for a conversation that was shared in a post or a chat. */
import { Highlighter, Reply } from 'lucide-react'
import {
  type ReactNode,
  type Ref,
  startTransition,
  useCallback,
  useEffect,
  useEffectEvent,
  useImperativeHandle,
  useMemo,
  useState,
} from 'react'
import { useSearchParams } from 'wouter'
import type { ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { assistantName } from '../../../../node-core/contract/library/assistant-name.ts'
import { shownHighlight } from '../../../../node-core/contract/social/card.ts'
import { isPartHeading, summarizeParts } from '../../../../node-core/contract/social/parts.ts'
import { type Highlight, type PostContent, textOf } from '../../../../node-core/contract/social/post.ts'
import { shownTitle } from '../../../../node-core/text/shown-title.ts'
import { withChips } from '../../../../node-core/view/hidden-detail.ts'
import { useCommands } from '../../../app/commands/command-registry.ts'
import { useText } from '../../../app/language/language.tsx'
import { useBackCloses } from '../../../app/layers.ts'
import { IconButton } from '../../../components/button.tsx'
import { OpenDocument } from '../../../components/content/artifact/tools.tsx'
import { plainText } from '../../../components/format/plain-text.ts'
import { Back, useGoBack } from '../../../components/social/social-page.tsx'
import type { Unit } from '../../../queries/library/units.ts'
import { foundIn } from '../../search/social-address.ts'
import { AfterText } from '../after-text.ts'
import { DocumentPane } from '../document/document-pane.tsx'
import { useDocument } from '../document/use-document.ts'
import { Feed } from '../feed.tsx'
import { searchedPattern } from '../find/find.ts'
import { FindBar } from '../find/find-bar.tsx'
import { useSearchedWords } from '../find/searched-words.tsx'
import { ReadingButtons } from '../header/reading-buttons.tsx'
import tools from '../header/toolbar.module.css'
import { Outline } from '../outline.tsx'
import { Panel, usePanel } from '../panel.tsx'
import { ParagraphMenu } from '../paragraph-menu.tsx'
import { PrintNotice } from '../print/paper.tsx'
import reader from '../reader.module.css'
import { FoldLine } from '../transcript/fold-line.tsx'
import { currentEntryKey, type Position, positionOfEntry } from '../transcript/positions.ts'
import { movingKeys } from '../transcript/transcript-keys.ts'
import { useReading } from '../transcript/use-reading.ts'
import type { StorePlace } from '../transcript/use-scroll-position.ts'
import { useReaderKeys } from '../use-keys.ts'
import css from './shared.module.css'
import { SharedHead } from './shared-head.tsx'
import { SharedRow } from './shared-row.tsx'
import { outlineOf, patternOf, readerUnits, unitAtOffset } from './units.ts'
import { useAllRows } from './use-all-rows.ts'

const marginRem = 17
/** A jump leaves this many pixels of what leads up to its target in view. */
const leadIn = 120
/** A highlight after no more text than this, by the window's width, is on the first screen. */
const firstScreen = { units: 2, charactersPerPixel: 0.3 }
const noAsides: ReadonlyMap<number, ReactNode> = new Map()

export interface SharedReaderProps {
  /** The post or the chat message. */
  id: string
  content: PostContent
  /** In messages. */
  length: number | undefined
  /** The name of the person who asked the questions. */
  asker: string
  highlight: Highlight | undefined
  /** Where Back leads if the page was opened directly. */
  parent: string
  /** The unit that the address names. It may become known only after the first render. */
  linked?: number | undefined
  /** The unit that a notification or an unread reply points to. */
  goal?: number | undefined
  kept: Position | undefined
  store?: StorePlace | undefined
  file(index: number): ReactNode
  /** Stands above the title. */
  byline: ReactNode
  /** What stands beside a unit, by its index. */
  asides?: ReadonlyMap<number, ReactNode>
  /** A line before one unit. */
  marker?: { unit: number; text: string } | undefined
  /** Without `words`, the reply is to the whole unit. */
  reply?: ((unit: number, words?: string) => void) | undefined
  /** The share that quotes these words. */
  quote?: ((words: string) => ShareSource) | undefined
  /** False hides a document's Download. */
  canSave?: boolean
  below?: ReactNode
  /** Takes the outline's place. In a narrow window it covers the text. */
  pane?: ReactNode
  closePane?(): void
  footer?: ReactNode
  ref?: Ref<(unit: number) => void>
}

/** It opens where Back left it, or else at the search hit, `linked`, `goal`, the kept position or the highlight. */
export function SharedReader(props: SharedReaderProps) {
  const { id, content, asker, asides = noAsides, marker, reply, pane, file } = props
  const highlight = shownHighlight(props.highlight)
  const text = useText()
  const summary = text('content.summary')
  const path = useMemo(() => ({ shared: id, units: readerUnits(id, content, summary) }), [id, content, summary])
  const { units } = path
  const [search] = useSearchParams()
  const found = useMemo(() => {
    const ranges = foundIn(search)
    if (!ranges[0]) return undefined
    const whole = textOf(content)
    return {
      unit: unitAtOffset(content, ranges[0][0]),
      pattern: searchedPattern(
        '',
        ranges.map((range) => whole.slice(...range)),
      ),
    }
  }, [search, content])
  const passage = useMemo(() => highlight && patternOf(highlight), [highlight])
  const asked = found?.unit ?? props.linked
  const [opening] = useState(() => {
    const left = positionOfEntry(currentEntryKey(path))
    const goal = asked ?? props.goal
    const position = left ?? (goal === undefined ? props.kept : undefined)
    if (position) return { position }
    const before = content.units.slice(0, highlight?.unit ?? 0)
    const isNear =
      before.length <= firstScreen.units &&
      textOf({ ...content, units: before }).length <= firstScreen.charactersPerPixel * window.innerWidth
    const atHighlight = isNear && !highlight?.start ? undefined : highlight?.unit
    return goal === undefined ? { unit: atHighlight, skipsComment: atHighlight !== undefined } : { unit: goal }
  })
  const [isAfterText, setAfterText] = useState(false)
  const noted = useMemo(() => new Set([...asides.keys()].flatMap((index) => units[index] ?? [])), [asides, units])
  const reading = useReading({
    path,
    position: opening.position,
    start: opening.unit,
    showHidden: false,
    isAnnotated: useCallback((unit: Unit) => noted.has(unit), [noted]),
    store: props.store,
    shown: useCallback(() => startTransition(() => setAfterText(true)), []),
  })
  const { frame, scroller, rows, total, jump, finding, reveal } = reading
  const opened = useDocument(frame)
  // The replies' pane takes the document's place while it is open. An update of the post can remove the document.
  const documentAt = pane ? -1 : units.findIndex(({ id, kind }) => kind === 'artifact' && id === opened.unit?.id)
  const shownDocument = units[documentAt]
  const panel = usePanel(frame, asides.size > 0 ? marginRem : 0, { ...opened, unit: shownDocument })
  function openDocument(unit: Unit): void {
    if (pane) props.closePane?.()
    opened.open(unit)
  }
  const isCovered = Boolean(pane) && !panel.beside
  useBackCloses(isCovered, () => props.closePane?.())

  function show(index: number, focus = true, margin = leadIn): void {
    const unit = units[index]
    if (!unit) return
    if (rows.at(index).kind !== 'unit') reveal(unit.message)
    if (focus && isCovered) props.closePane?.()
    const words = index === found?.unit ? found.pattern : index === highlight?.unit ? passage : undefined
    void jump.go(index, { focus, mark: true, margin, words })
  }
  useImperativeHandle(props.ref, () => show)
  const arrive = useEffectEvent((index: number | undefined) => index !== undefined && show(index, false))
  // A later search, or a reply that has just loaded, can lead to another place in the open post.
  const [firstAsked] = useState(asked)
  const target = asked === firstAsked ? opening.unit : asked
  useEffect(() => void arrive(target), [target])
  const unfold = useEffectEvent((index: number) => rows.at(index).kind !== 'unit' && units[index] && reveal(units[index].message))
  useEffect(() => {
    for (const index of asides.keys()) unfold(index)
  }, [asides])
  const marked = found?.pattern ?? (highlight?.chosen ? passage : undefined)
  useSearchedWords(scroller, finding.open ? undefined : marked, found ? undefined : '[data-highlight] > [data-unit]')

  const { hasAllRows, isPrinting, renderAllRows, print, cancelPrint } = useAllRows()
  function find(): boolean {
    if (isCovered) props.closePane?.()
    return finding.show()
  }
  function selectAll(): void {
    renderAllRows()
    const all = scroller.current?.querySelector('[role="feed"]')
    if (all) getSelection()?.selectAllChildren(all)
  }
  useReaderKeys({ find, print, selectAll })
  useCommands({ find, print })
  const keys = { ...movingKeys(reading, useGoBack(props.parent)), note: () => reply?.(jump.current ?? 0) }
  const outline = useMemo(() => outlineOf(units), [units])
  const hasOutline = panel.open && !pane
  function togglePanel(): void {
    props.closePane?.()
    if (!pane || !panel.open) panel.toggle()
  }
  function speakerOf(unit: Unit): string {
    const { role, author, model } = unit
    if (role === 'user' || isPartHeading(unit)) return asker
    return author ?? (model ? assistantName(model) : text(role === 'system' ? 'reader.system' : 'library.role.assistant'))
  }
  const parts = useMemo(() => summarizeParts(content.units), [content])
  const title =
    shownTitle(content.title ?? '') || (parts ? text('content.card.parts', { count: parts.count }) : text('content.page.shared'))
  const loose = [...content.attachments.keys()].filter((index) => !content.units.some(({ attachment }) => attachment === index))

  return (
    <AfterText value={isAfterText}>
      <section
        ref={frame}
        className={`${reader.reader} ${css.reader}`}
        aria-label={text('reader')}
        data-full-height
        data-printing={isPrinting || undefined}
        data-panel={hasOutline && panel.beside}
        data-document={shownDocument && opened.layout}
        data-finding={finding.open}
        data-margin={asides.size > 0 || undefined}
        data-covered={isCovered || undefined}
      >
        <div className={tools.toolbar} role="toolbar" aria-label={text('reader.toolbar')} data-own-bar>
          <div className={css.back}>
            <Back to={props.parent} />
          </div>
          <span
            className={tools.title}
            dir="auto"
            aria-hidden
            data-shown={reading.titled || isCovered || (opening.unit ?? opening.position?.index ?? -1) >= 0}
          >
            <b>{asker}</b> {withChips(title)}
          </span>
          {highlight && (
            <IconButton label={text('reader.post.highlight')} onClick={() => show(highlight.unit)}>
              <Highlighter size={20} aria-hidden />
            </IconButton>
          )}
          <ReadingButtons find={find} panelLabel={text('reader.outline')} panel={hasOutline} togglePanel={togglePanel} />
        </div>
        {finding.open && <FindBar finding={finding.find} close={finding.close} />}
        <OpenDocument value={openDocument}>
          <Feed
            reading={reading}
            keys={keys}
            keep={hasAllRows ? [...units.keys()] : []}
            head={
              <SharedHead id={id} title={title} length={props.length} parts={parts} content={content}>
                {props.byline}
              </SharedHead>
            }
            below={
              <div className={css.below}>
                {!!content.stepsNotShared && (
                  <p className="v-not-shared">{text('content.not-shared', { count: content.stepsNotShared })}</p>
                )}
                {loose.map(file)}
                {props.below}
              </div>
            }
          >
            {(index) => {
              const row = rows.at(index)
              return (
                <>
                  {marker?.unit === index && <article className={css.marker}>{marker.text}</article>}
                  {opening.skipsComment && index === opening.unit && content.comment && (
                    <article className={css.comment} aria-hidden>
                      <p dir="auto">
                        <b>{asker}</b> {withChips(plainText(content.comment, text('places.formula')))}
                      </p>
                    </article>
                  )}
                  {'fold' in row && row.fold && (
                    <FoldLine
                      fold={row.fold}
                      index={index}
                      total={total}
                      toggleFold={reading.toggleFold}
                      focused={jump.focused}
                    />
                  )}
                  {row.kind === 'unit' && (
                    <SharedRow
                      row={row}
                      index={index}
                      total={total}
                      name={speakerOf(row.head)}
                      current={jump.current === index}
                      marked={jump.marked === index}
                      isHighlight={highlight !== undefined && index >= highlight.unit && index <= highlight.lastUnit}
                      isPrinting={isPrinting}
                      isStep={content.units[index]?.step === true}
                      file={file(content.units[index]?.attachment ?? -1)}
                      aside={asides.get(index)}
                      focused={jump.focused}
                      reply={reply}
                    />
                  )}
                </>
              )
            }}
          </Feed>
        </OpenDocument>
        <ParagraphMenu
          scroller={scroller}
          unitAt={(index) => units[index]}
          actions={({ index, words, isItem }) => [
            reply !== undefined && { name: text('chat.reply'), icon: Reply, act: () => reply(index, isItem ? words : undefined) },
          ]}
          highlight={({ words }) => props.quote?.(words)}
        />
        {shownDocument && (
          <DocumentPane
            unit={shownDocument}
            versions={units.filter(({ kind, name }) => kind === 'artifact' && name !== undefined && name === shownDocument.name)}
            choose={opened.open}
            close={opened.close}
            showInChat={opened.uncovering(() => show(documentAt))}
            index={documentAt}
            canSave={props.canSave}
          >
            {asides.get(documentAt)}
          </DocumentPane>
        )}
        {props.footer && (
          <div className={css.footer} data-own-foot>
            {props.footer}
          </div>
        )}
        {cancelPrint && <PrintNotice cancel={cancelPrint}>{text('reader.printing', { share: 1 })}</PrintNotice>}
        {isCovered && <h1 className="visually-hidden">{title}</h1>}
        {pane && <div className={css.pane}>{pane}</div>}
        {hasOutline && (
          <Panel
            panel={panel}
            label={text('reader.outline')}
            tabs={(away) => [
              {
                id: 'outline',
                name: text('reader.outline'),
                content: <Outline entries={outline} top={reading.top} go={away((index) => show(index, true, 0))} />,
              },
            ]}
          />
        )}
      </section>
    </AfterText>
  )
}
