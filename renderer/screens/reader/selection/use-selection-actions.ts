import type { ClipboardEvent } from 'react'
import { isTyping } from '../../../app/commands/shortcuts.ts'
import { useText } from '../../../app/language/language.tsx'
import { fileName } from '../../../components/format/file-name.ts'
import { downloadBlob } from '../../../components/save-file.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useTitle } from '../../../queries/library/first-words.ts'
import type { Unit } from '../../../queries/library/units.ts'
import type { RowActions } from '../actions.ts'
import { useAnnounce } from '../announce.tsx'
import { htmlOf } from '../copy/html.ts'
import type { Copying } from '../copy/use-copy.tsx'
import { documentOf, markdownOf, type SelectedUnit, sourceOf } from '../markdown-text.ts'
import { isEditable } from '../transcript/edits.ts'
import { useSpeaker } from '../transcript/speaker.ts'
import { targetOf } from './selection.ts'
import type { SelectionState } from './use-selection.ts'

/** Actions on the selection. `here` is the unit with the keyboard cursor. */
export function useSelectionActions(options: {
  conversation: Conversation
  choosing: SelectionState
  actions: RowActions
  here: { unit: Unit; index: number } | undefined
  copying: Copying
  /** Applies the user's edits. */
  shown: (one: SelectedUnit) => SelectedUnit
}) {
  const { conversation, choosing, actions, here, copying, shown } = options
  const text = useText()
  const title = useTitle(conversation.id, conversation.title)
  const announce = useAnnounce()
  const speaker = useSpeaker(conversation)
  const chosen = [...choosing.chosen.values()]
  const only = chosen.length === 1 ? chosen[0] : undefined
  return {
    copyChosen: () => copying.units(chosen),
    noteChosen: () => {
      const target = targetOf(choosing.chosen)
      if (target) actions.write(target)
    },
    editChosen:
      only && isEditable(only.unit)
        ? () => {
            choosing.clear()
            actions.edit(only.unit)
          }
        : undefined,
    takeOutChosen:
      only && !isEditable(only.unit)
        ? () => {
            choosing.clear()
            actions.takeOut(only.unit)
          }
        : undefined,
    saveChosen: () => {
      downloadBlob(new Blob([documentOf(title, chosen.map(shown), speaker)], { type: 'text/markdown' }), fileName(title, 'md'))
    },
    /** With no text selected, copies the selected units or the focused one. */
    copied: (event: ClipboardEvent) => {
      if (isTyping(event.target) || document.getSelection()?.isCollapsed === false) return
      const some = chosen.length > 0 ? chosen : here ? [here] : []
      if (some.length === 0) return
      event.preventDefault()
      const units = some.map(shown)
      event.clipboardData.setData('text/plain', markdownOf(units))
      event.clipboardData.setData('text/html', htmlOf(sourceOf(units)))
      announce(text('reader.copied'))
    },
  }
}
