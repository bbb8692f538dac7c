import { MessageCirclePlus } from 'lucide-react'
import { memo, type ReactNode } from 'react'
import { isPartHeading } from '../../../../node-core/contract/social/parts.ts'
import { type Kit, KitContext } from '../../../../node-core/view/kit.ts'
import { PartHeading } from '../../../../node-core/view/post.ts'
import { UnitContent } from '../../../../node-core/view/unit-content.ts'
import { useText } from '../../../app/language/language.tsx'
import { IconButton } from '../../../components/button.tsx'
import { appKit, paperKit } from '../../../components/content/kit.ts'
import { parseOnce } from '../../../components/content/markdown/parsed.ts'
import { OnPaper } from '../../../components/content/on-paper.ts'
import heads from '../transcript/message-head.module.css'
import rows from '../transcript/unit-row.module.css'
import { RowFrame, type UnitRowProps } from '../transcript/unit-row.tsx'
import css from './shared.module.css'

const kit: Kit = { ...appKit, parse: parseOnce }
const Content = memo(UnitContent)

interface Props extends Pick<UnitRowProps, 'row' | 'index' | 'total' | 'name' | 'current' | 'marked'> {
  isHighlight: boolean
  isPrinting: boolean
  /** Whether a sub-agent took this step. */
  isStep: boolean
  /** Shown for an attachment. */
  file: ReactNode
  aside: ReactNode
  focused(index: number): void
  reply: ((index: number) => void) | undefined
}

/** A unit of shared content, with the replies to it. */
export function SharedRow({ isHighlight, isPrinting, isStep, file, aside, reply, ...frame }: Props) {
  const text = useText()
  const { row, index, name, current } = frame
  const { unit, named, around, under, result } = row
  return (
    <RowFrame {...frame} marked={frame.marked && !isHighlight}>
      <div className={`${rows.content} ${css.content}`} data-highlight={isHighlight || undefined} data-step={isStep || undefined}>
        {named && !isPartHeading(unit) && (
          <div className={heads.head}>
            <h2 className={heads.name}>
              <bdi>{name}</bdi>
            </h2>
          </div>
        )}
        <div className={rows.text} data-unit={index}>
          <KitContext value={isPrinting ? paperKit : kit}>
            {unit.kind === 'attachment' ? (
              file
            ) : isPartHeading(unit) ? (
              <PartHeading unit={unit} />
            ) : (
              // The key remounts the content, because the screen's components and the printout's call different hooks.
              <OnPaper key={String(isPrinting)} value={isPrinting}>
                <Content unit={unit} around={around} under={under} result={result} />
              </OnPaper>
            )}
          </KitContext>
        </div>
      </div>
      {reply && unit.kind !== 'attachment' && (
        <span className={css.reply}>
          <IconButton
            label={text('reader.post.reply')}
            tabIndex={current ? 0 : -1}
            aria-keyshortcuts="N"
            onClick={() => reply(index)}
          >
            <MessageCirclePlus size={16} aria-hidden />
          </IconButton>
        </span>
      )}
      {aside && (
        <div className={css.aside} data-noted>
          {aside}
        </div>
      )}
    </RowFrame>
  )
}
