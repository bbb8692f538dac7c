import { type ReactNode, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { type MessageId, splitUnitId, type UnitId } from '../../../../node-core/contract/ids.ts'
import { useCommands } from '../../../app/commands/command-registry.ts'
import { useEntryState } from '../../../app/entry-state.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { OpenDocument } from '../../../components/content/artifact/tools.tsx'
import { Related } from '../../../components/related.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { RowActionsProvider } from '../actions.ts'
import { useCopy } from '../copy/use-copy.tsx'
import { LibraryDocument } from '../document/library-document.tsx'
import { useDocument } from '../document/use-document.ts'
import { Feed } from '../feed.tsx'
import { FindBar } from '../find/find-bar.tsx'
import { SearchedWords } from '../find/searched-words.tsx'
import { ConversationMenu } from '../header/conversation-menu.tsx'
import { TagField } from '../header/tag-field.tsx'
import { Toolbar } from '../header/toolbar.tsx'
import type { SelectedUnit } from '../markdown-text.ts'
import { BackToList } from '../neighbours.tsx'
import { NoteField } from '../note-field.tsx'
import { NoteList } from '../note-list.tsx'
import { PathOutline } from '../outline.tsx'
import { Panel, usePanel } from '../panel.tsx'
import { BrowserPrint } from '../print/browser-print.tsx'
import { PrintView } from '../print/print-view.tsx'
import css from '../reader.module.css'
import { OwnParagraphMenu } from '../selection/own-paragraph-menu.tsx'
import { PassageBar } from '../selection/passage-bar.tsx'
import { SelectionBar } from '../selection/selection-bar.tsx'
import { useSelection } from '../selection/use-selection.ts'
import { useSelectionActions } from '../selection/use-selection-actions.ts'
import { useStars } from '../stars.ts'
import { useAnnotations } from '../use-annotations.ts'
import { useReaderKeys } from '../use-keys.ts'
import { ContinueRow } from './continue-row.tsx'
import { unitForExport } from './edits.ts'
import type { Position } from './positions.ts'
import { useSpeaker } from './speaker.ts'
import { useStorePosition } from './stored-position.ts'
import { TranscriptHead } from './transcript-head.tsx'
import { transcriptKeys } from './transcript-keys.ts'
import { TranscriptRow } from './transcript-row.tsx'
import { useReading } from './use-reading.ts'
import { useRowActionsOf } from './use-row-actions.ts'
import type { Start } from './use-start.ts'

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
  const backToList = useRef<() => void>(null)
  const [showHidden, setShowHidden] = useEntryState(`hidden ${conversation.id}`, false)
  const annotations = useAnnotations(conversation.id)
  const reading = useReading({
    path,
    position: props.position,
    start: goal?.index,
    showHidden,
    isAnnotated: useCallback(({ id, message }: Unit) => annotations.has(id) || annotations.has(message), [annotations]),
    store: useStorePosition(path),
    shown: props.shown,
  })
  const { frame, scroller, top, topNow, place, units, total, ready, rows, reveal, toggleFold, jump, finding, titled } = reading
  const choosing = useSelection(path, (index) => rows.at(index).kind === 'unit')
  const speaker = useSpeaker(conversation)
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
    toggleFold,
  })
  const { current } = jump
  const hereUnit = current === undefined ? undefined : units.at(current)
  const here = hereUnit && current !== undefined ? { unit: hereUnit, index: current } : undefined
  const chosen = useSelectionActions({ conversation, choosing, actions, here, copying, shown })
  const keys = transcriptKeys({ reading, choosing, actions, leave: () => backToList.current?.() })

  const [editing, setEditing] = useState(false)
  const [printing, setPrinting] = useState<'print' | 'pdf'>()
  const host = useHost()
  const opened = useDocument(frame)
  const panel = usePanel(frame, 0, opened)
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

  const { go } = jump
  const goalUnit = goal?.unit
  const goalIndex = goal?.index
  useEffect(() => {
    if (goalUnit === undefined || goalIndex === undefined || !ready) return
    reveal(splitUnitId(goalUnit).message)
    void go(goalIndex, { focus: true, mark: true })
  }, [goalUnit, goalIndex, ready, go, reveal])

  const returned = useRef(false)
  useEffect(() => {
    if (!ready || !resumeDraft || returned.current) return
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
        data-document={opened.layout}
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
        <OpenDocument value={opened.open}>
          <Feed
            reading={reading}
            keys={keys}
            keep={[editor?.index]}
            below={
              <>
                {ready && <ContinueRow conversation={conversation} leaf={leaf} />}
                {!(panel.open && panel.beside) && <Related conversation={conversation.id} />}
              </>
            }
            head={
              <TranscriptHead
                conversation={conversation}
                units={units}
                total={ready ? total : undefined}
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
        </OpenDocument>
        {opened.unit && (
          <LibraryDocument
            path={path}
            unit={opened.unit}
            choose={opened.open}
            close={opened.close}
            showInChat={opened.uncovering(({ id }) => goTo(id))}
            canShare={!conversation.private}
          />
        )}
        <OwnParagraphMenu
          scroller={scroller}
          path={path}
          units={units}
          stars={stars}
          canShare={!conversation.private}
          disabled={choosing.chosen.size > 0}
        />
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
            takeOut={chosen.takeOutChosen}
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
            label={text('reader.panel')}
            tabs={(away) => [
              {
                id: 'outline',
                name: text('reader.outline'),
                content: (
                  <>
                    <PathOutline path={path} top={top} go={away((index) => void go(index, { focus: true, mark: true }))} />
                    <Related conversation={conversation.id} compact />
                  </>
                ),
              },
              { id: 'notes', name: text('reader.notes', { count: annotations.notes }), content: <NoteList go={away(goTo)} /> },
            ]}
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
