import { Folder, Lock } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { projects as projectMethods } from '../../../../node-core/contract/api/library/projects.ts'
import { HOUR } from '../../../../node-core/contract/durations.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { formatWhen } from '../../../components/format/day.ts'
import { sourceName } from '../../../components/format/source-name.ts'
import { distinctNames } from '../../../components/projects/names.ts'
import { useItems } from '../../../queries/api.ts'
import { useNews, useRecentlyRead } from '../../../queries/library/bookmarks.ts'
import { sampleName, useImports } from '../../../queries/library/imports.ts'
import { useProjects } from '../../../queries/library/projects.ts'
import { useStatus } from '../../../queries/status.ts'
import { SampleOffer } from '../sample-offer.ts'
import css from './home.module.css'
import { Section, TitleOf } from './section.tsx'
import { StaleSources } from './stale-sources.tsx'
import { StarredPassages, useStarredPassages } from './starred-passages.tsx'

/** Its controls would add 20 KB to the first screen's script, and there is seldom a question. */
const PrivateQuestions = lazy(() => import('../../../components/projects/private-questions.tsx'))

const firstStars = 3

/** What to come back to, shown when no conversation is open. A section that cannot be loaded is left out. */
export function Home() {
  const text = useText()
  const intl = useIntl()
  const now = useNow(HOUR)
  const { data: status } = useStatus()
  const { runs } = useImports()
  const [read, news, starred, projects] = [useRecentlyRead(), useNews(), useStarredPassages(firstStars), useProjects()]
  const { data: questions = [] } = useItems(projectMethods['projects.questions'], { fresh: true })
  // The sections appear together, so that none moves under the pointer.
  const [isReady, setReady] = useState(false)
  if (!isReady && [read, news, projects].every(({ data, error }) => data || error) && (starred.items || starred.error))
    setReady(true)
  if (!isReady) return null
  return (
    <div className={css.home} data-home>
      <Suspense>{questions.length > 0 && <PrivateQuestions />}</Suspense>
      <Section title={text('library.home.continue')} empty={text('library.home.continue.none')} first={3} layout="cards">
        {read.data?.items.slice(0, 3).map((one) => (
          <Link key={one.conversation} href={`/c/${one.conversation}`}>
            <TitleOf {...one} />
            <small>
              {sourceName(one.source, text)} · {formatWhen(one.time, now, intl)}
            </small>
            <span className={css.progress}>
              <span style={{ inlineSize: `${one.progress * 100}%` }} />
            </span>
          </Link>
        ))}
      </Section>
      <Section title={text('library.home.new')} empty={text('library.home.new.none')} first={4} layout="rows">
        {news.data?.items.map((one) => (
          <Link key={one.conversation} href={`/c/${one.conversation}`}>
            <TitleOf {...one} />
            <small>
              {sourceName(one.source, text)}
              {one.time && ` · ${formatWhen(one.time, now, intl)}`}
            </small>
          </Link>
        ))}
      </Section>
      <StarredPassages first={firstStars} empty={text('library.home.starred.none')} />
      <Section title={text('library.views.projects')} first={8} layout="chips">
        {distinctNames(projects.data ?? [], text).map(([id, name], at) => (
          <Link key={id} href={`/projects/${id}`}>
            {projects.data?.[at]?.rule === 'private' ? (
              <Lock size={14} role="img" aria-label={text('projects.rule.private')} />
            ) : (
              <Folder size={14} aria-hidden />
            )}
            <bdi>{name}</bdi> <small>{intl.formatNumber(projects.data?.[at]?.conversations ?? 0)}</small>
          </Link>
        ))}
      </Section>
      <StaleSources now={now} />
      {runs?.some(({ name }) => name === sampleName) && <SampleOffer offer={false} />}
      <p className={css.foot}>
        <span>
          {status &&
            text('library.home.holds', { conversations: status.account.conversations, messages: status.account.messages })}
        </span>
        <span className={css.keys}>{text('library.home.keys')}</span>
      </p>
    </div>
  )
}
