import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { usePrivateImports } from '../../app/uploads/uploads-context.tsx'
import { useReaders } from '../../queries/agents.ts'
import { Switch } from '../forms/switch.tsx'
import css from './assistants.module.css'
import { WhoReads } from './who-reads.tsx'

/** Says who will be able to read an import, and offers to make it private. Renders nothing if nobody will. */
export function ImportReaders({ withLink = true }: { withLink?: boolean }) {
  const text = useText()
  const { readers = [] } = useReaders({ fresh: true })
  const [isPrivate, setPrivate] = usePrivateImports()
  if (readers.length === 0 && !isPrivate) return null
  return (
    <section className={css.readers} aria-label={text('readers.import')}>
      <WhoReads readers={readers} />
      {withLink && <Link href="/settings/api">{text('readers.change')}</Link>}
      <Switch
        label={text('readers.import.private')}
        more={text('readers.import.private.more')}
        checked={isPrivate}
        change={setPrivate}
      />
    </section>
  )
}
