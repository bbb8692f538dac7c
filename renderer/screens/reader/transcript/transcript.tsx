import { type ReactNode, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import type { VirtualizerHandle } from 'virtua'
import { type MessageId, splitUnitId, type UnitId } from '../../../../node-core/contract/ids.ts'
import { useCommands } from '../../../app/commands/command-registry.ts'
import { useEntryState } from '../../../app/entry-state.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { parseAhead } from '../../../components/content/markdown/parsed.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { useUnits } from '../../../queries/library/units.ts'
import { RowActionsProvider } from '../actions.ts'
import { useCopy } from '../copy/use-copy.tsx'
import { Feed } from '../feed.tsx'
import { FindBar } from '../find/find-bar.tsx'
import { SearchedWords } from '../find/searched-words.tsx'
import { useFindBar } from '../find/use-find-bar.ts'
import { ConversationMenu } from '../header/conversation-menu.tsx'
import { TagField } from '../header/tag-field.tsx'
import { Toolbar } from '../header/toolbar.tsx'
import type { SelectedUnit } from '../markdown-text.ts'
import { BackToList } from '../neighbours.tsx'
import { NoteField } from '../note-field.tsx'
import { Panel, usePanel } from '../panel.tsx'
import { BrowserPrint } from '../print/browser-print.tsx'
import { PrintView } from '../print/print-view.tsx'
import css from '../reader.module.css'
import { PassageBar } from '../selection/passage-bar.tsx'
import { SelectionBar } from '../selection/selection-bar.tsx'
import { useSelection } from '../selection/use-selection.ts'
import { useSelectionActions } from '../selection/use-selection-actions.ts'
import { useStars } from '../stars.ts'
import { useAnnotations } from '../use-annotations.ts'
import { onTranscriptKey, useReaderKeys } from '../use-keys.ts'
import { unitForExport } from './edits.ts'
import type { Position } from './positions.ts'
import { rowsOf } from './rows.ts'
import { useSpeaker } from './speaker.ts'
import { createTopIndex, useTopIndex } from './top-index.ts'
import { TranscriptHead } from './transcript-head.tsx'
import { transcriptKeys } from './transcript-keys.ts'
import { TranscriptRow } from './transcript-row.tsx'
import { useJump } from './use-jump.ts'
import { useRowActionsOf } from './use-row-actions.ts'
import { useScrollPosition } from './use-scroll-position.ts'
import type { Start } from './use-start.ts'

/** Time for the rows to be measured and painted. */
const afterTextMs = 100
/** How many of the loaded units from the top one on are parsed before they are scrolled to. */
const parsedAhead = 80
const noMessages: ReadonlySet<MessageId> = new Set()

/** A loaded conversation. `position` is the saved scroll position, and `goal` a unit to jump to. */
export function Transcript(props: {
  conversation: Conversation
  leaf: MessageId | undefined
  position: Position | undefined
  goal: Start | undefined
  setLeaf: (leaf: MessageId | undefined, at?: UnitId) => void
  leading: ReactNode
  /** Called once the text has been painted, or has failed to load. */
  shown: () => void
}) {
  const { conversation, leaf, goal, setLeaf, leading } = props
  const text = useText()
  const path = useMemo(() => ({ conversation: conversation.id, leaf }), [conversation.id, leaf])
  const virtual = useRef<VirtualizerHandle>(null)
  const scroller = useRef<HTMLDivElement>(null)
  const frame = useRef<HTMLElement>(null)
  const backToList = useRef<() => void>(null)
  const [top] = useState(createTopIndex)
  const topNow = useCallback(() => top.index, [top])
  const [position] = useState(props.position)
  const [known, setKnown] = useState<number>()
  const place = useScrollPosition({ path, total: known, virtual, scroller, top, position, start: goal?.index ?? 0 })
  const units = useUnits(path, place.pages)
  if (units.total !== undefined && units.total !== known) setKnown(units.total)
  const total = units.total ?? known ?? 0

  useEffect(() => {
    const ahead = Array.from({ length: parsedAhead }, (_, n) => units.at(top.index + n) ?? [])
    parseAhead(ahead.flat())
  }, [units, top])

  const [opened, setOpened] = useState(noMessages)
  const [showHidden, setShowHidden] = useEntryState(`hidden ${conversation.id}`, false)
  const annotations = useAnnotations(conversation.id)
  // Messages that a link or the find bar has led to.
  const [revealed, setRevealed] = useState(noMessages)
  const rows = useMemo(() => {
    const needsRow = ({ id, message }: Unit): boolean => revealed.has(message) || annotations.has(id) || annotations.has(message)
    return rowsOf(units, { opened, showHidden, needsRow })
  }, [units, opened, showHidden, revealed, annotations])
  const reveal = useCallback((message: MessageId) => {
    for (const set of [setOpened, setRevealed]) set((before) => new Set(before).add(message))
  }, [])
  const jump = useJump({ path, total: known, virtual, scroller })
  const choosing = useSelection(path, (index) => rows.at(index).kind === 'unit')
  const speaker = useSpeaker(conversation)
  const finding = useFindBar({ path, total, units, rows, showHidden, top: topNow, reveal, jump, virtual, scroller })
  const scrollTop = () => scroller.current?.scrollTo({ top: 0 })
  const shown = ({ unit, index }: SelectedUnit): SelectedUnit => ({
    unit: unitForExport(unit, annotations.editsOf(unit.id)),
    index,
  })
  const copying = useCopy(conversation, path, shown)
  const stars = useStars(conversation.id)
  const { actions, editor, goTo, resumeDraft } = useRowActionsOf({
    conversation,
    copying,
    stars,
    path,
    units,
    total,
    pages: place.pages,
    choosing,
    jump,
    scroller,
    setLeaf,
    setOpened,
  })
  const { current } = jump
  const hereUnit = current === undefined ? undefined : units.at(current)
  const here = hereUnit && current !== undefined ? { unit: hereUnit, index: current } : undefined
  const chosen = useSelectionActions({ conversation, choosing, actions, here, copying, shown })
  const keys = transcriptKeys({ units, rows, total, choosing, jump, actions, top: topNow, leave: () => backToList.current?.() })

  const [editing, setEditing] = useState(false)
  const [printing, setPrinting] = useState<'print' | 'pdf'>()
  const host = useHost()
  const panel = usePanel(frame)
  const titled = useTopIndex(top, (index) => index > 0)
  const print = () => setPrinting('print')
  const pdf = host.offers('page.pdf') ? () => setPrinting('pdf') : undefined
  const rename = () => {
    scrollTop()
    setEditing(true)
  }
  const selectAll = () => {
    choosing.clear()
    if (scroller.current) document.getSelection()?.selectAllChildren(scroller.current)
  }
  useReaderKeys({ find: finding.show, print, rename, selectAll })
  useCommands({ find: finding.show, print, rename, ...(pdf && { pdf }) })

  const ready = known !== undefined
  const { go } = jump
  const goalUnit = goal?.unit
  const goalIndex = goal?.index
  // Near the end, the goal can scroll to the top only once the row after it has been measured.
  const afterGoal = goalIndex !== undefined && goalIndex + 1 < total ? goalIndex + 1 : undefined
  useEffect(() => {
    if (goalUnit === undefined || goalIndex === undefined || !ready) return
    reveal(splitUnitId(goalUnit).message)
    void go(goalIndex, { focus: true, mark: true })
  }, [goalUnit, goalIndex, ready, go, reveal])

  const { shown: onShown } = props
  const isLoaded = ready || units.error !== null
  useEffect(() => {
    if (!isLoaded) return
    const timer = setTimeout(onShown, afterTextMs)
    return () => clearTimeout(timer)
  }, [isLoaded, onShown])
  useEffect(() => {
    if (document.activeElement?.matches('body, main')) scroller.current?.focus({ preventScroll: true })
  }, [])

  const returned = useRef(false)
  useEffect(() => {
    if (!ready || returned.current) return
    returned.current = true
    // Do not reopen a draft when following a link to a unit.
    if (goalUnit === undefined) resumeDraft()
  })

  return (
    <RowActionsProvider value={actions}>
      <section
        ref={frame}
        className={css.reader}
        aria-label={text('reader')}
        data-panel={panel.open && panel.beside}
        data-choosing={choosing.chosen.size > 0}
        data-finding={finding.open}
        onCopy={chosen.copied}
      >
        <Toolbar
          conversation={conversation}
          titled={titled}
          leaf={leaf}
          selected={[...choosing.chosen.keys()]}
          panel={panel.open}
          togglePanel={panel.toggle}
          find={finding.show}
          leading={leading}
          menu={
            <ConversationMenu
              conversation={conversation}
              leaf={units.leaf}
              showHidden={showHidden}
              setShowHidden={setShowHidden}
              setLeaf={setLeaf}
              rename={rename}
              print={print}
              pdf={pdf}
              copying={copying}
            />
          }
        />
        {finding.open && <FindBar finding={finding.find} close={finding.close} />}
        {!finding.open && <SearchedWords open={conversation.id} scroller={scroller} />}
        <BackToList ref={backToList} />
        {editor?.floats && (
          <div className={css.writing}>
            {editor.editor.kind === 'tag' ? (
              <TagField targets={[conversation.id]} />
            ) : (
              <NoteField target={conversation.id} focusKey={editor} />
            )}
          </div>
        )}
        <Feed
          hasRelated={!(panel.open && panel.beside)}
          virtual={virtual}
          scroller={scroller}
          total={total}
          busy={units.total === undefined}
          cache={position && position.total === total ? position.cache : undefined}
          keep={[current, editor?.index, afterGoal].filter((index) => index !== undefined)}
          onScroll={place.onScroll}
          onKeyDown={(event) => onTranscriptKey(event, keys)}
          head={
            <TranscriptHead
              conversation={conversation}
              units={units}
              total={units.total ?? known}
              annotations={annotations}
              editor={editor?.floats ? undefined : editor?.editor}
              editing={editing}
              edit={setEditing}
              goneUnit={goal !== undefined && goal.index === undefined}
            />
          }
        >
          {(index) => (
            <TranscriptRow
              index={index}
              row={rows.at(index)}
              units={units}
              stars={stars}
              total={total}
              speaker={speaker}
              choosing={choosing}
              current={current === index}
              marked={jump.marked === index}
              annotations={annotations}
              editor={editor?.index === index ? editor.editor : undefined}
              failed={units.error !== null}
            />
          )}
        </Feed>
        <PassageBar
          scroller={scroller}
          path={path}
          units={units}
          copying={copying}
          stars={stars}
          canShare={!conversation.private}
          hidden={choosing.chosen.size > 0}
        />
        {copying.offer}
        {choosing.chosen.size > 0 && (
          <SelectionBar
            units={[...choosing.chosen.values()].sort((a, b) => a.index - b.index).map(({ unit }) => unit.id)}
            stars={stars}
            copy={chosen.copyChosen}
            note={chosen.noteChosen}
            edit={chosen.editChosen}
            save={chosen.saveChosen}
            clear={() => {
              choosing.clear()
              // The bar unmounts, so return focus to the current unit.
              jump.focus(current ?? topNow())
            }}
          />
        )}
        {panel.open && (
          <Panel
            panel={panel}
            path={path}
            top={top}
            notes={annotations.notes}
            go={({ index }) => void go(index, { focus: true, mark: true })}
            goTo={goTo}
          />
        )}
        <BrowserPrint conversation={conversation} units={units} annotations={annotations} showHidden={showHidden} />
        {printing && ready && (
          <PrintView
            conversation={conversation}
            path={path}
            total={total}
            annotations={annotations}
            showHidden={showHidden}
            how={printing}
            done={() => setPrinting(undefined)}
          />
        )}
      </section>
    </RowActionsProvider>
  )
}
