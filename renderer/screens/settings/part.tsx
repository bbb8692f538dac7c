import { ChevronDown } from 'lucide-react'
import { type ReactNode, useId, useState } from 'react'
import { useLocation } from 'wouter'
import { useLatch } from '../../components/hooks/use-latch.ts'
import { keepInView } from '../../components/keep-in-view.ts'
import { NestedSections } from '../../components/parts.tsx'
import css from './part.module.css'
import type { SectionId } from './sections.ts'

interface Props {
  /** The address `/settings/ID` opens this part and scrolls to it, even if it does not apply. */
  id?: SectionId
  title: string
  /** Only the title is shown, until it is pressed. Never fold a setting that is not at its default. */
  folded?: boolean
  applies?: boolean
  /** False while something at the top of the page must be seen first. */
  scrolls?: boolean
  children: ReactNode
}

/** A section of a Settings page that can have its own address, start folded, or be left out. */
export function Part({ id, title, folded = false, applies = true, scrolls = true, children }: Props) {
  const heading = useId()
  const [path] = useLocation()
  const isTarget = id !== undefined && path.split('/')[2] === id
  const isShown = useLatch(applies || isTarget)
  const staysOpen = useLatch(!folded || isTarget)
  const [isOpen, setOpen] = useState(false)
  if (!isShown) return null
  return (
    <section ref={isTarget && scrolls ? keepInView : undefined} className={css.part} aria-labelledby={heading}>
      <h2 id={heading}>
        {staysOpen ? (
          title
        ) : (
          <button type="button" className={css.toggle} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {title}
            <ChevronDown size={16} aria-hidden />
          </button>
        )}
      </h2>
      {(staysOpen || isOpen) && <NestedSections value>{children}</NestedSections>}
    </section>
  )
}
