/** The agents' sessions by day and project, each with its outcome. */
import { Folder } from 'lucide-react'
import { useEffect, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { lastMessageOf } from '../../../../node-core/contract/library/last-message.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Row } from '../../../components/row.tsx'
import { usePages } from '../../../queries/api.ts'
import type { Summary } from '../../../queries/library/listing.ts'
import { useOutcome } from '../../../queries/library/outcomes.ts'
import { isFolded } from '../entries.ts'
import css from './agents-work.module.css'
import { type Day, daysOf, firstDays, midnight } from './days.ts'
import home from './home.module.css'
import { latestSessions } from './lists.ts'
import { ShortList, TitleOf } from './section.tsx'

/** Pages are loaded unasked only up to this many sessions. */
const MAX_UNASKED = 300
const DAYS_PER_PRESS = 3

export const useSessions = () => usePages(conversations['conversations.list'], latestSessions)

interface Props {
  now: number
  /** The conversations that are new since the last visit. */
  unread: ReadonlySet<string>
  /** By project id. */
  names: ReadonlyMap<string, string>
}

export function AgentsWork(props: Props) {
  const text = useText()
  const { items = [], error, more, loadingMore } = useSessions()
  const [asked, setAsked] = useState({ days: 0, sessions: MAX_UNASKED })
  const days = daysOf(items.filter((one) => !isFolded(one)))
  const shown = Math.max(asked.days, firstDays(days, props.now, props.unread))
  // A day is complete only once a session of an earlier day has been loaded.
  const isCut = days.length <= shown && items.length < asked.sessions && !loadingMore && !error
  useEffect(() => {
    if (isCut) more?.()
  })
  if (days.length === 0) return null
  const title = text('library.home.agents')
  return (
    <section className={home.section} aria-label={title}>
      <header>
        <h2>{title}</h2>
      </header>
      {days.slice(0, shown).map((day) => (
        <DayOfWork key={day.start} day={day} {...props} />
      ))}
      {(days.length > shown || more) && (
        <Button
          kind="quiet"
          className={home.more}
          onClick={() => setAsked({ days: shown + DAYS_PER_PRESS, sessions: items.length + MAX_UNASKED })}
        >
          {text('library.home.agents.earlier')}
        </Button>
      )}
    </section>
  )
}

function DayOfWork({ day: { start, projects }, now, unread, names }: Props & { day: Day }) {
  const text = useText()
  const intl = useIntl()
  const year = new Date(start).getFullYear() === new Date(now).getFullYear() ? undefined : 'numeric'
  const recent = (['today', 'yesterday'] as const).find((_, before) => start === midnight(now, before))
  const name = recent
    ? text(`library.span.${recent}`)
    : intl.formatDate(start, { weekday: 'long', day: 'numeric', month: 'long', year })
  const count = projects.reduce((sum, [, sessions]) => sum + sessions.length, 0)
  return (
    <div className={css.day}>
      <h3>
        {name} <small>{text('team.work.sessions', { count })}</small>
      </h3>
      <ShortList first={8} layout="groups">
        {projects.map(([id, sessions]) => (
          <div key={id ?? 'none'} className={css.project}>
            <h4>
              <Folder size={16} aria-hidden />
              {id ? (
                <Link href={`/projects/${id}`} dir="auto">
                  {names.get(id) ?? sessions[0]?.projectName ?? text('projects.unnamed')}
                </Link>
              ) : (
                text('library.home.agents.no-project')
              )}
            </h4>
            <ShortList first={4} layout="rows">
              {sessions.map((one) => (
                <Session key={one.id} session={one} isNew={unread.has(one.id)} />
              ))}
            </ShortList>
          </div>
        ))}
      </ShortList>
    </div>
  )
}

function Session({ session, isNew }: { session: Summary; isNew: boolean }) {
  const text = useText()
  const intl = useIntl()
  const found = useOutcome(session.id)
  const state = found?.failing ? 'failing' : found?.unfinished && 'unfinished'
  return (
    <Row
      large
      href={`/c/${session.id}`}
      name={<TitleOf conversation={session.id} title={session.title} />}
      aside={
        <>
          {isNew && <b className={css.new}>{text('library.home.unread')}</b>}{' '}
          {intl.formatTime(lastMessageOf(session) ?? 0, { timeStyle: 'short' })}
        </>
      }
    >
      <span className={css.outcome}>
        {found?.outcome.map((line) => (
          <span key={line} dir="auto">
            {line}
          </span>
        ))}
        {state && <b data-state={state}>{text(`team.session.${state}`)}</b>}
      </span>
    </Row>
  )
}
