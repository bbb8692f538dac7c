import { ChevronDown } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { useLatch } from '../hooks/use-latch.ts'
import css from './kit.module.css'

/** A collapsed section. Its content is rendered when it is first opened. `isSet` opens it, because it holds a changed setting. */
export function Disclosure({ title, isSet, children }: { title: ReactNode; isSet?: boolean | undefined; children: ReactNode }) {
  const [opened, setOpened] = useState(false)
  const startsOpen = useLatch(isSet)
  return (
    <details className={css.disclosure} open={startsOpen} onToggle={() => setOpened(true)}>
      <summary>
        {title}
        <ChevronDown size={16} aria-hidden />
      </summary>
      {(opened || startsOpen) && <div className={css.stack}>{children}</div>}
    </details>
  )
}
