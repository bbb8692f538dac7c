import { Eraser, MessageSquarePlus, Pencil, Star } from 'lucide-react'
import type { RefObject } from 'react'
import { useText } from '../../../app/language/language.tsx'
import type { LoadedUnits, UnitPath } from '../../../queries/library/units.ts'
import { useRowActions } from '../actions.ts'
import { ParagraphMenu } from '../paragraph-menu.tsx'
import type { Stars } from '../stars.ts'
import { isSaid } from '../transcript/answers.ts'
import { isEditable } from '../transcript/edits.ts'

/** A paragraph's menu in the user's own conversation, where a note takes the place of a reply. */
export function OwnParagraphMenu(props: {
  scroller: RefObject<HTMLElement | null>
  path: UnitPath
  units: LoadedUnits
  stars: Stars
  canShare: boolean
  disabled: boolean
}) {
  const { path, units, stars, canShare } = props
  const text = useText()
  const actions = useRowActions()
  return (
    <ParagraphMenu
      scroller={props.scroller}
      disabled={props.disabled}
      unitAt={(index) => units.at(index)}
      actions={({ unit, unit: { id } }) => [
        { name: text('reader.chosen.note'), icon: MessageSquarePlus, act: () => actions.write(id) },
        { name: text(stars.has(id) ? 'reader.unstar' : 'reader.star'), icon: Star, act: () => stars.toggle([id]) },
        isEditable(unit)
          ? { name: text('reader.chosen.edit'), icon: Pencil, act: () => actions.edit(unit) }
          : { name: text('reader.chosen.take-out'), icon: Eraser, act: () => actions.takeOut(unit) },
      ]}
      highlight={({ unit, words }) =>
        canShare && isSaid(unit, unit)
          ? { items: [path.conversation], leaf: path.leaf, highlight: words, highlightUnit: unit.id }
          : undefined
      }
    />
  )
}
