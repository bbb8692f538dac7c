import { Copy, FileDown, MessageSquarePlus, Pencil } from 'lucide-react'
import { type RefObject, useEffect, useEffectEvent, useState } from 'react'
import { MAX_HIGHLIGHT_INPUT, type ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { useClient } from '../../../app/client-context.tsx'
import { isTyping } from '../../../app/commands/shortcuts.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { copyText } from '../../../components/copy-text.ts'
import { ShareButton } from '../../../components/social/sharing/share-button.tsx'
import type { LoadedUnits, UnitPath } from '../../../queries/library/units.ts'
import { useRowActions } from '../actions.ts'
import { useAnnounce } from '../announce.tsx'
import { readSaid } from '../copy/said.ts'
import type { Copying } from '../copy/use-copy.tsx'
import type { SelectedUnit } from '../markdown-text.ts'
import type { Stars } from '../stars.ts'
import { isSaid } from '../transcript/answers.ts'
import { isEditable } from '../transcript/edits.ts'
import { isDialogOpen } from '../use-keys.ts'
import { type Passage, passageIn } from './passage.ts'
import css from './selection-bar.module.css'
import { StarButton } from './star-button.tsx'

/** The bar follows the selection once that has rested for this many milliseconds. */
const restMs = 150
const icon = { size: 16, strokeWidth: 1.75, 'aria-hidden': true } as const

/** The selected text of the first message, unless it is a step, which a share leaves out by default. */
function asHighlight(units: readonly SelectedUnit[], cut: Passage['cut']): ShareSource | undefined {
  const first = units[0]?.unit
  if (!first || !isSaid(first, first)) return undefined
  const texts = units.flatMap(({ unit, index }) =>
    unit.message === first.message ? (cut.get(index) ?? unit.code ?? unit.text) : [],
  )
  const highlight = texts.join('\n').trim().slice(0, MAX_HIGHLIGHT_INPUT)
  return highlight ? { highlight, highlightUnit: first.id } : undefined
}

/** Actions for selected text. It also takes over the browser's Copy where that would miss rows. */
export function PassageBar(props: {
  scroller: RefObject<HTMLElement | null>
  path: UnitPath
  units: LoadedUnits
  copying: Copying
  stars: Stars
  canShare: boolean
  hidden: boolean
}) {
  const { scroller, path, units, copying, stars } = props
  const text = useText()
  // biome-ignore lint/plugin: reads the selected messages.
  const { call } = useClient()
  const announce = useAnnounce()
  const actions = useRowActions()
  const [selected, setSelected] = useState<'all' | (Passage & { units: SelectedUnit[] })>()

  async function unitsOf({ first, last }: Passage): Promise<SelectedUnit[]> {
    const unit = units.at(first)
    return unit && first === last ? [{ unit, index: first }] : await readSaid(call, path, first, last + 1)
  }
  function copy(passage: Passage | 'all'): void {
    if (passage === 'all') return void copying.all()
    const { first, last, cut } = passage
    const words = first === last && units.at(first)?.kind !== 'table' && cut.get(first)
    if (words) return void copyText(words).then((done) => announce(text(done ? 'reader.copied' : 'app.copy.refused')))
    // Half a table or list would lose its form, so only paragraphs are cut.
    const trimmed = ({ unit, index }: SelectedUnit): SelectedUnit => ({
      unit: unit.kind === 'prose' && cut.has(index) ? { ...unit, text: `${cut.get(index)}\n\n` } : unit,
      index,
    })
    copying.units(unitsOf(passage).then((some) => some.map(trimmed)))
  }
  const onCopy = useEffectEvent((event: ClipboardEvent) => {
    const passage = isTyping(event.target) ? undefined : passageIn(scroller.current)
    if (passage !== 'all' && !passage?.hasGaps) return
    event.preventDefault()
    copy(passage)
  })
  const look = useEffectEvent(async () => {
    const passage = isTyping(document.activeElement) ? undefined : passageIn(scroller.current)
    return typeof passage === 'object' ? { ...passage, units: await unitsOf(passage).catch(() => []) } : passage
  })
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>
    function changed(): void {
      clearTimeout(timer)
      const mine = setTimeout(async () => {
        // The share dialog takes the selection, and would close with this bar.
        if (isDialogOpen()) return
        const found = await look()
        if (timer === mine) setSelected(found)
      }, restMs)
      timer = mine
    }
    const copied = (event: ClipboardEvent): void => onCopy(event)
    document.addEventListener('selectionchange', changed)
    document.addEventListener('copy', copied)
    return () => {
      clearTimeout(timer)
      document.removeEventListener('selectionchange', changed)
      document.removeEventListener('copy', copied)
    }
  }, [])

  if (!selected || props.hidden) return null
  const ids = selected === 'all' ? [] : selected.units.map(({ unit }) => unit.id)
  const [first] = ids
  const only = selected !== 'all' && selected.units.length === 1 ? selected.units[0]?.unit : undefined
  const highlight = selected !== 'all' && asHighlight(selected.units, selected.cut)
  function clear(): void {
    document.getSelection()?.removeAllRanges()
    setSelected(undefined)
  }
  return (
    <div
      className={css.bar}
      data-labelled
      role="toolbar"
      aria-label={text('reader.passage')}
      // A press must not end the selection. Those in the share dialog arrive here too.
      onMouseDown={(event) => event.currentTarget.contains(event.target as Node) && event.preventDefault()}
    >
      <Button kind="quiet" onClick={() => copy(selected)}>
        <Copy {...icon} />
        <span>{text(selected === 'all' ? 'reader.copy.all' : 'reader.chosen.copy')}</span>
      </Button>
      {selected === 'all' && (
        <Button kind="quiet" onClick={copying.save}>
          <FileDown {...icon} />
          <span>{text('reader.markdown')}</span>
        </Button>
      )}
      {first && (
        <>
          <StarButton units={ids} stars={stars} done={clear} />
          <Button
            kind="quiet"
            onClick={() => {
              clear()
              actions.write(first)
            }}
          >
            <MessageSquarePlus {...icon} />
            <span>{text('reader.chosen.note')}</span>
          </Button>
          {only && isEditable(only) && (
            <Button
              kind="quiet"
              onClick={() => {
                clear()
                actions.edit(only)
              }}
            >
              <Pencil {...icon} />
              <span>{text('reader.chosen.edit')}</span>
            </Button>
          )}
          {props.canShare && <ShareButton label={text('social.share')} source={{ items: ids }} />}
          {props.canShare && highlight && (
            <ShareButton
              label={text('reader.share.highlight')}
              source={{ items: [path.conversation], leaf: path.leaf, ...highlight }}
            />
          )}
        </>
      )}
    </div>
  )
}
