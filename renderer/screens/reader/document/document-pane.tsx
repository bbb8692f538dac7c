import { ChevronLeft, ChevronRight, LocateFixed, Share2, X } from 'lucide-react'
import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from 'react'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { Artifact, factsOf } from '../../../../node-core/view/made/artifact.ts'
import { useText } from '../../../app/language/language.tsx'
import { IconButton } from '../../../components/button.tsx'
import { DownloadButton } from '../../../components/content/artifact/tools.tsx'
import { appKit } from '../../../components/content/kit.ts'
import { CopyButton } from '../../../components/copy-button.tsx'
import { useReturnFocus } from '../../../components/hooks/use-return-focus.ts'
import { ActionMenu } from '../../../components/overlays/action-menu.tsx'
import type { Unit } from '../../../queries/library/units.ts'
import css from './document.module.css'

const ShareDialog = lazy(() => import('../../../components/social/sharing/share-dialog.tsx'))

export interface DocumentPaneProps {
  /** The version that is shown. */
  unit: Unit
  /** The document's versions, oldest first. */
  versions: readonly Unit[]
  choose(unit: Unit): void
  close(): void
  showInChat(): void
  /** Only the library's own documents can be shared. */
  canShare?: boolean
  /** False if a post's author does not allow saving. */
  canSave?: boolean | undefined
  /** The unit's index in a post, by which a reply names a selected passage. */
  index?: number
  /** The replies to it. */
  children?: ReactNode
}

/** A document beside the conversation. In a narrow window it covers the conversation. */
export function DocumentPane(props: DocumentPaneProps) {
  const { unit, versions, choose, close, showInChat, canShare, canSave = true, index, children } = props
  const text = useText()
  const [isSharing, setSharing] = useState(false)
  const pane = useRef<HTMLElement>(null)
  useReturnFocus()
  useEffect(() => pane.current?.focus(), [])
  const at = versions.findIndex(({ id }) => id === unit.id)
  const { shape } = factsOf(unit)
  const title = unit.title || text(`content.artifact.${shape}`)
  const step = (name: 'earlier' | 'later', other: Unit | undefined, icon: ReactNode) => (
    <IconButton label={text(`content.artifact.${name}`)} aria-disabled={!other} onClick={() => other && choose(other)}>
      {icon}
    </IconButton>
  )
  const actions = [
    ...(canShare ? [{ name: text('content.artifact.share'), icon: Share2, act: () => setSharing(true) }] : []),
    { name: text('content.artifact.place'), icon: LocateFixed, act: showInChat },
  ]
  return (
    <section
      ref={pane}
      className={css.pane}
      aria-label={title}
      tabIndex={-1}
      data-document-pane
      onKeyDown={(event) => {
        if (event.key !== 'Escape' || event.defaultPrevented || isSharing) return
        event.preventDefault()
        close()
      }}
    >
      <div className={css.bar}>
        <h2 dir="auto">{title}</h2>
        {versions.length > 1 && at >= 0 && (
          <div className={css.versions}>
            {step('earlier', versions[at - 1], <ChevronLeft size={16} aria-hidden />)}
            <span role="status">{text('content.artifact.version', { number: at + 1, count: versions.length })}</span>
            {step('later', versions[at + 1], <ChevronRight size={16} aria-hidden />)}
          </div>
        )}
        <CopyButton content={unit.text} />
        {canSave && <DownloadButton unit={unit} />}
        <ActionMenu label={text('content.artifact.menu')} groups={[actions]} />
        <IconButton label={text('reader.close')} onClick={close}>
          <X size={20} aria-hidden />
        </IconButton>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must reach it to scroll it. */}
      <div className={css.body} tabIndex={0} data-shape={shape}>
        <div data-unit={index}>
          <KitContext value={appKit}>
            <Artifact key={unit.id} unit={unit} id={`${unit.id} pane`} isBare />
          </KitContext>
        </div>
        {children && <div className={css.replies}>{children}</div>}
      </div>
      {isSharing && (
        <Suspense>
          <ShareDialog
            initial={{ items: [unit.id], ...(unit.title && { title: unit.title }) }}
            share={undefined}
            close={() => setSharing(false)}
          />
        </Suspense>
      )}
    </section>
  )
}
