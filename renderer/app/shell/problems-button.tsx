import { CircleAlert, ShieldAlert } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { Link } from 'wouter'
import { problemKindOf } from '../../../node-core/contract/problem-kinds.ts'
import { useProblems } from '../../queries/problems.ts'
import { useText } from '../language/language.tsx'
import css from './status-button.module.css'

const ProblemsDialog = lazy(() => import('./problems-dialog.tsx'))

/** Opens the list of problems. If that holds only a missing backup or phrase, it leads straight to their screen. */
export default function ProblemsButton() {
  const text = useText()
  const items = useProblems() ?? []
  const [isOpen, setOpen] = useState(false)
  const hasFaults = items.some(({ kind }) => !problemKindOf(kind)?.isPrecaution)
  const needsList = items.some(({ kind }) => problemKindOf(kind)?.screen !== '/protect')
  if (isOpen && !needsList) setOpen(false)
  if (items.length === 0) return null
  if (!needsList)
    return (
      <Link href="/protect" className={css.status} data-tone="warning" title={text('protect.title')}>
        <ShieldAlert size={20} aria-hidden />
        <span className={css.words}>{text('protect.title')}</span>
      </Link>
    )
  const words = text('problems.count', { count: items.length })
  return (
    <>
      <button
        type="button"
        className={css.status}
        data-tone={hasFaults ? 'danger' : 'warning'}
        title={words}
        onClick={() => setOpen(true)}
      >
        <CircleAlert size={20} aria-hidden />
        <span className={css.words} aria-live="polite">
          {words}
        </span>
      </button>
      <Suspense>{isOpen && <ProblemsDialog items={items} close={() => setOpen(false)} />}</Suspense>
    </>
  )
}
