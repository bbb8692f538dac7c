import { Link } from 'wouter'
import { WhoReads } from '../../components/assistants/who-reads.tsx'
import { Button } from '../../components/button.tsx'
import { Notice } from '../../components/notice.tsx'
import { useReaders } from '../../queries/agents.ts'
import { useText } from '../language/language.tsx'
import { usePreference } from '../preferences-context.tsx'
import css from './new-devices.module.css'

/** Tells the user once about assistants and tokens that read everything although nobody chose that. */
export default function OpenLibrary() {
  const text = useText()
  const [, change] = usePreference()
  const readers = useReaders().readers?.filter(({ isChosen, isLimited }) => !isChosen && !isLimited) ?? []
  if (readers.length === 0) return null
  const dismiss = (): void => change({ saidReaders: true })
  return (
    <div className={css.news} role="status">
      <Notice>
        <WhoReads readers={readers} />
        <div className={css.actions}>
          <Link href="/settings/api" onClick={dismiss}>
            {text('readers.change')}
          </Link>
          <Button kind="quiet" onClick={dismiss}>
            {text('readers.keep')}
          </Button>
        </div>
      </Notice>
    </div>
  )
}
