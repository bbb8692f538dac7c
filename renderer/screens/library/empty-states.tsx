import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import buttons from '../../components/button.module.css'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { useStatus } from '../../queries/status.ts'
import css from './library.module.css'
import { SampleOffer } from './sample-offer.ts'

/** The list's empty state. */
export function EmptyList(props: {
  /** Whether the library has any conversations. */
  held: boolean
  words: string
  /** Number of active filters. */
  filters: number
  clear: () => void
  showArchived: (() => void) | undefined
}) {
  const text = useText()
  if (!props.held) return <EmptyLibrary />
  const archive = props.showArchived && <Button onClick={props.showArchived}>{text('library.nothing.archived')}</Button>
  return (
    <div className={css.nothing} role="status">
      <Empty
        title={text(props.words ? 'library.nothing.title' : 'library.nothing.filtered')}
        actions={
          <>
            {props.filters > 0 && <Button onClick={props.clear}>{text('library.filter.clear')}</Button>}
            {archive}
            {props.words && (
              <Link href="/search" className={[buttons['button'], buttons['quiet']].join(' ')}>
                {text('library.nothing.search')}
              </Link>
            )}
          </>
        }
      >
        {props.words
          ? text('library.nothing.words')
          : props.filters > 0
            ? text('library.nothing.hidden', { count: props.filters })
            : text('library.nothing.archive')}
      </Empty>
    </div>
  )
}

/** The empty library. `alone` adds the notes link that the list header normally provides. */
export function EmptyLibrary({ alone = false }: { alone?: boolean }) {
  const text = useText()
  const isArriving = useStatus().data?.account.incomplete
  return (
    <Empty
      title={text(isArriving ? 'app.library' : 'library.empty.title')}
      actions={
        <>
          <Link href="/import" className={[buttons['button'], buttons['primary']].join(' ')}>
            {text('library.empty.import')}
          </Link>
          <Link href="/welcome" className={[buttons['button'], buttons['plain']].join(' ')}>
            {text('library.empty.welcome')}
          </Link>
          {alone && (
            <Link href="/notes" className={[buttons['button'], buttons['plain']].join(' ')}>
              {text('notes.title')}
            </Link>
          )}
          {!isArriving && <SampleOffer />}
          {!isArriving && <Link href="/restore">{text('restore.link')}</Link>}
        </>
      }
    >
      {text(isArriving ? 'nodes.library-follows' : 'library.empty.text')}
    </Empty>
  )
}
