import { Folder, Lock, Star } from 'lucide-react'
import { lazy, Suspense } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { projects as projectMethods } from '../../../../node-core/contract/api/library/projects.ts'
import { MINUTE } from '../../../../node-core/contract/durations.ts'
import { isAgentSession } from '../../../../node-core/contract/library/agent-sources.ts'
import { lastMessageOf } from '../../../../node-core/contract/library/last-message.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { usePairedDevice } from '../../../app/offline-context.tsx'
import { useSettled } from '../../../app/preload.ts'
import buttons from '../../../components/button.module.css'
import { DotSeparated } from '../../../components/dotted.tsx'
import { formatWhen } from '../../../components/format/day.ts'
import { sourceName } from '../../../components/format/source-name.ts'
import { useLatch } from '../../../components/hooks/use-latch.ts'
import { distinctNames } from '../../../components/projects/names.ts'
import { Row } from '../../../components/row.tsx'
import { useItems } from '../../../queries/api.ts'
import { useNews, useRecentlyRead } from '../../../queries/library/bookmarks.ts'
import { sampleName, useImports } from '../../../queries/library/imports.ts'
import { useProjects } from '../../../queries/library/projects.ts'
import { useSources } from '../../../queries/library/sources.ts'
import { useStatus } from '../../../queries/status.ts'
import { isFolded } from '../entries.ts'
import { LibraryOverview } from '../overview/lazy-overview.tsx'
import { SampleOffer } from '../sample-offer.ts'
import { AgentsWork, useSessions } from './agents-work.tsx'
import { Chats, PastChats, useChats } from './chats.tsx'
import css from './home.module.css'
import { firstStars, latestChats } from './lists.ts'
import { Section, TitleOf } from './section.tsx'
import { StaleSources } from './stale-sources.tsx'
import { StarredPassages, useStarredPassages } from './starred-passages.tsx'

// These would add to the first screen's script, and are often empty.
const PrivateQuestions = lazy(() => import('../../../components/projects/private-questions.tsx'))
const MemoryLink = lazy(() => import('./memory-link.tsx'))
const FromFriends = lazy(() => import('./from-friends.tsx'))
const DeviceDrafts = lazy(() => import('../../../components/social/sharing/unsent-drafts.tsx'))
const UnfinishedCollection = lazy(async () => ({
  default: (await import('../../../components/social/sharing/unsent-drafts.tsx')).UnfinishedCollection,
}))
const WaitingDrafts = lazy(() => import('../../../components/social/sharing/waiting-drafts.tsx'))
const OfferedSessions = lazy(() => import('./offered-sessions.tsx'))

/**
 * The day's page: what waits for the user, then their sessions and chats, the newer first. Beside it is what to come back to.
 * A section that is empty or cannot be loaded is left out.
 */
export function Home({ isNarrow }: { isNarrow: boolean }) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(10 * MINUTE)
  const { data: status } = useStatus()
  const { runs } = useImports()
  const [read, news, starred, projects] = [useRecentlyRead(), useNews(), useStarredPassages(firstStars), useProjects()]
  const sessions = useSessions()
  const sources = useSources({ fresh: false })
  const latest = useChats(latestChats)
  const { data: questions = [] } = useItems(projectMethods['projects.questions'], { fresh: true })
  // The sections appear together, so that none moves under the pointer.
  const isReady = useLatch(
    latest !== undefined &&
      [read, news, projects, sources].every(({ data, error }) => data || error) &&
      [starred, sessions].every(({ items, error }) => items || error),
  )
  const isSettled = useSettled()
  const isDevice = usePairedDevice() !== undefined
  if (!isReady) return null
  const names = new Map(distinctNames(projects.data ?? [], text))
  const unread = news.data?.items ?? []
  const newChats = unread.filter(({ source }) => !isAgentSession(source))
  const chats = newChats.length > 0 ? newChats : (latest ?? [])
  const chatList = (
    <Chats title={text(newChats.length > 0 ? 'library.home.new' : 'library.home.latest')} chats={chats} now={now} />
  )
  const lastSession = sessions.items?.find((one) => !isFolded(one))
  const areChatsNewer = (latest?.[0]?.time ?? 0) > ((lastSession && lastMessageOf(lastSession)) ?? 0)
  return (
    <div className={css.home} data-home>
      <header className={css.head}>
        <div>
          <p>{intl.formatDate(now, { weekday: 'long', day: 'numeric', month: 'long' })}</p>
          <small>
            {status &&
              text('library.home.holds', { conversations: status.account.conversations, messages: status.account.messages })}
          </small>
        </div>
        <Suspense>{isSettled && <MemoryLink />}</Suspense>
        <Link href="/notes" className={`${buttons['button']} ${buttons['plain']}`}>
          {text('notes.title')}
        </Link>
        <Link href="/import" className={`${buttons['button']} ${buttons['plain']}`}>
          {text('library.empty.import')}
        </Link>
      </header>
      <div className={css.columns}>
        <div>
          <Suspense>{questions.length > 0 && <PrivateQuestions />}</Suspense>
          {/* In a narrow window, the second column is far below. */}
          {isNarrow && <StaleSources now={now} />}
          <Suspense>
            {isSettled && <FromFriends />}
            {isSettled && <WaitingDrafts />}
            {isSettled && <UnfinishedCollection />}
            {isSettled && isDevice && <DeviceDrafts />}
          </Suspense>
          <Suspense>{projects.data?.some(({ rule }) => rule === 'offer') && <OfferedSessions />}</Suspense>
          <LibraryOverview />
          {areChatsNewer && chatList}
          <AgentsWork now={now} unread={new Set(unread.map(({ conversation }) => conversation))} names={names} />
          {!areChatsNewer && chatList}
          {areChatsNewer && isSettled && <PastChats now={now} shown={chats} />}
        </div>
        <div>
          {!isNarrow && <StaleSources now={now} />}
          <Section title={text('library.home.continue')} first={3} layout="cards">
            {read.data?.items.slice(0, 3).map((one) => (
              <Link key={one.conversation} href={`/c/${one.conversation}`}>
                <span className={css.title} dir="auto">
                  <TitleOf {...one} />
                </span>
                <small>
                  <DotSeparated facts={[sourceName(one.source, text), formatWhen(one.time, now, intl)]} />
                </small>
                <span className={css.progress}>
                  <span style={{ inlineSize: `${one.progress * 100}%` }} />
                </span>
              </Link>
            ))}
          </Section>
          <StarredPassages first={firstStars} />
          <StarredChats />
          <Section title={text('library.views.projects')} first={8} layout="rows">
            {projects.data?.map(({ id, rule, conversations }) => (
              <Row
                key={id}
                href={`/projects/${id}`}
                name={names.get(id)}
                aside={intl.formatNumber(conversations)}
                icon={
                  rule === 'private' ? (
                    <Lock size={16} role="img" aria-label={text('projects.rule.private')} />
                  ) : (
                    <Folder size={16} aria-hidden />
                  )
                }
              />
            ))}
          </Section>
        </div>
      </div>
      {runs?.some(({ name }) => name === sampleName) && <SampleOffer offer={false} />}
      <small className={css.keys}>{text('library.home.keys')}</small>
    </div>
  )
}

function StarredChats() {
  const text = useText()
  return (
    <Section title={text('library.home.starred.chats')} first={5} layout="rows">
      {useChats({ starred: true, limit: 5 })?.map((one) => (
        <Row
          key={one.conversation}
          href={`/c/${one.conversation}`}
          name={<TitleOf {...one} />}
          icon={<Star size={16} aria-hidden />}
        />
      ))}
    </Section>
  )
}
