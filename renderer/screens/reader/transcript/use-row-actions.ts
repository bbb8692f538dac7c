import { useQueryClient } from '@tanstack/react-query'
import { type RefObject, useLayoutEffect, useRef, useState } from 'react'
import { notes } from '../../../../node-core/contract/api/library/notes.ts'
import { type MessageId, splitUnitId, type UnitId } from '../../../../node-core/contract/ids.ts'
import { pairResults } from '../../../../node-core/text/tools/steps.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { copyText } from '../../../components/copy-text.ts'
import { errorText } from '../../../components/errors.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useNoteDrafts } from '../../../queries/library/note-drafts.ts'
import { type Target, useShowNote } from '../../../queries/library/notes.ts'
import { useSetTag } from '../../../queries/library/tags.ts'
import {
  fetchUnitIndex,
  type LoadedUnits,
  loadPages,
  loadUnits,
  pageSize,
  type Unit,
  type UnitPath,
} from '../../../queries/library/units.ts'
import { useWrite } from '../../../queries/write.ts'
import type { Editor, RowActions } from '../actions.ts'
import { useAnnounce } from '../announce.tsx'
import { readAnswer } from '../copy/said.ts'
import type { Copying } from '../copy/use-copy.tsx'
import type { SelectedUnit } from '../markdown-text.ts'
import type { SelectionState } from '../selection/use-selection.ts'
import type { Stars } from '../stars.ts'
import { isUnit, readerUrl } from '../use-reader-url.ts'
import { isEditable } from './edits.ts'
import { numberOf } from './rows.ts'
import type { useJump } from './use-jump.ts'

export interface RowActionDeps {
  conversation: Conversation
  copying: Copying
  stars: Stars
  path: UnitPath
  units: LoadedUnits
  total: number
  /** Pages that are on the screen. */
  pages: readonly number[]
  choosing: SelectionState
  jump: ReturnType<typeof useJump>
  scroller: RefObject<HTMLElement | null>
  setLeaf: (leaf: MessageId | undefined, at?: UnitId) => void
  toggleFold: RowActions['toggleFold']
}

/** Implements row actions and tracks the open editor. */
export function useRowActionsOf(parts: RowActionDeps) {
  const { conversation, copying, stars, path, units, total, pages, choosing, jump, scroller, setLeaf, toggleFold } = parts
  const text = useText()
  const client = useClient()
  const host = useHost()
  const queries = useQueryClient()
  const announce = useAnnounce()
  const setTag = useSetTag(conversation.id, () => announce(text('reader.untagged')))
  const showNote = useShowNote(conversation.id)
  const begin = useWrite((call, unit: UnitId) => call(notes['units.edit'], { unit }), {
    reload: false,
    answered: showNote,
    done: (note, target) => edit({ kind: 'edit', target, note }),
  })
  const takeOut = useWrite(async (call, unit: Unit) => {
    const index = await fetchUnitIndex(client, path, unit.id)
    const following =
      unit.kind === 'tool-call' ? await loadUnits(queries, client, path, index, Math.min(index + pageSize, total)) : []
    const result = following[0] && pairResults(following).get(following[0])
    for (const { id } of result ? [unit, result] : [unit]) showNote(await call(notes['units.edit'], { unit: id, text: ' ' }))
  })
  // A new note or tag on the whole conversation `floats` over the text if the head is out of view.
  const [editor, setEditor] = useState<{ editor: Editor; index: number | undefined; floats?: boolean }>()
  /** The last leaf viewed under each message, restored on switching back. */
  const left = useRef(new Map<MessageId, MessageId>())
  const refused = (error: unknown) => announce(errorText(error, text))
  const copy = async (words: string, confirmation: string) =>
    announce((await copyText(words)) ? confirmation : text('app.copy.refused'))

  /** Loads all units of the message at `index`. */
  const messageAt = async (index: number): Promise<SelectedUnit[]> => {
    const unit = units.at(index)
    const all: SelectedUnit[] = []
    if (!unit) return all
    for (let from = index - numberOf(unit); from < total; from += pageSize) {
      const some = await loadUnits(queries, client, path, from, Math.min(from + pageSize, total))
      const end = some.findIndex(({ message }) => message !== unit.message)
      all.push(...some.slice(0, end === -1 ? some.length : end).map((one, n) => ({ unit: one, index: from + n })))
      if (end !== -1) break
    }
    return all
  }
  const edit = (next: Editor, failed = refused) => {
    const { target } = next
    if (target === conversation.id) {
      const isNew = next.kind === 'tag' || !next.note
      return setEditor({ editor: next, index: undefined, floats: isNew && (scroller.current?.scrollTop ?? 0) > 0 })
    }
    fetchUnitIndex(client, path, unitOf(target)).then((index) => {
      setEditor({ editor: next, index })
      void jump.go(index, { align: 'nearest' })
    }, failed)
  }
  const drafts = useNoteDrafts(conversation.id).texts
  /** Reopens the newest note draft if its target is on this branch. Undefined while the drafts load. */
  const resumeDraft =
    drafts &&
    (() => {
      const [target] = Object.keys(drafts)
      if (target && !editor) edit({ kind: 'note', target: target as Target }, () => undefined)
    })
  /** Jumps to a note's target, switching branch if needed. */
  const goTo = (target: Target) => {
    if (target === conversation.id) return scroller.current?.scrollTo({ top: 0 })
    const unit = unitOf(target)
    fetchUnitIndex(client, path, unit).then(
      (index) => jump.go(index, { focus: true, mark: true }),
      () => setLeaf(splitUnitId(unit).message, unit),
    )
  }

  const actions: RowActions = {
    toggleFold,
    choose: (index, range) => {
      const unit = units.at(index)
      if (unit) choosing.choose({ unit, index }, range)
    },
    chooseMessage: (index) => void messageAt(index).then(choosing.chooseAll, refused),
    focused: jump.focused,
    // Load the visible pages before switching, so the content above does not move.
    switchTo: (index, message) => {
      const from = document.activeElement
      const before = units.at(index)?.message
      if (before && units.leaf) left.current.set(before, units.leaf)
      const leaf = left.current.get(message) ?? message
      loadPages(queries, client, { conversation: conversation.id, leaf }, pages).then(() => {
        setLeaf(leaf)
        jump.focus(index, from)
      }, refused)
    },
    write: (target, note) => edit({ kind: 'note', target, ...(note ? { note } : {}) }),
    edit: (unit) => {
      if (isEditable(unit)) void begin.run(unit.id)
    },
    takeOut: (unit) => void takeOut.run(unit),
    tag: (target) => edit({ kind: 'tag', target }),
    untag: (target, tag) => void setTag.run({ targets: [target], tag, on: false }),
    closeEditor: (returns = true) => {
      const index = editor?.index
      setEditor(undefined)
      if (index !== undefined && returns) jump.focus(index)
      else if (editor?.floats && returns) scroller.current?.focus({ preventScroll: true })
    },
    copyMessage: (index) => copying.units(messageAt(index)),
    // biome-ignore lint/plugin: reads the answer to copy.
    copyAnswer: (index) => copying.units(readAnswer(client.call, path, index)),
    starAnswer: (index) => {
      const unit = units.at(index)
      if (unit) stars.toggle([unit.message])
    },
    copyLink: (unit) => {
      const place = { ...(isUnit(unit) ? { unit } : {}), ...(path.leaf ? { leaf: path.leaf } : {}) }
      void copy(host.linkTo(readerUrl(conversation.id, place)), text('reader.link.copied'))
    },
    again: units.again,
  }
  const latest = useRef(actions)
  useLayoutEffect(() => {
    latest.current = actions
  })
  const [stable] = useState(() => stableActions(latest))
  return { actions: stable, editor, goTo, resumeDraft }
}

/** The target unit, or a target message's first unit. */
const unitOf = (target: Target): UnitId => (isUnit(target) ? target : (`${target}-0` as UnitId))

/** A stable object that delegates to the latest actions. */
const stableActions = (latest: { readonly current: RowActions }): RowActions => ({
  toggleFold: (fold) => latest.current.toggleFold(fold),
  choose: (index, range) => latest.current.choose(index, range),
  chooseMessage: (index) => latest.current.chooseMessage(index),
  focused: (index) => latest.current.focused(index),
  switchTo: (index, message) => latest.current.switchTo(index, message),
  write: (target, note) => latest.current.write(target, note),
  edit: (unit) => latest.current.edit(unit),
  takeOut: (unit) => latest.current.takeOut(unit),
  tag: (target) => latest.current.tag(target),
  untag: (target, tag) => latest.current.untag(target, tag),
  closeEditor: (returns) => latest.current.closeEditor(returns),
  copyMessage: (index) => latest.current.copyMessage(index),
  copyAnswer: (index) => latest.current.copyAnswer(index),
  starAnswer: (index) => latest.current.starAnswer(index),
  copyLink: (unit) => latest.current.copyLink(unit),
  again: () => latest.current.again(),
})
