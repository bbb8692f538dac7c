/** A project's page: its conversations, what its sessions changed and used, and its circle's posts. */
import { Redirect, useSearchParams } from 'wouter'
import { conversations as library } from '../../../node-core/contract/api/library/conversations.ts'
import { type Project, projects } from '../../../node-core/contract/api/library/projects.ts'
import { team } from '../../../node-core/contract/api/social/team.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { sessionSources } from '../../../node-core/contract/library/sources.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { DotSeparated } from '../../components/dotted.tsx'
import { Empty } from '../../components/empty.tsx'
import { Loading } from '../../components/loading.tsx'
import { projectName } from '../../components/projects/names.ts'
import PrivateQuestions from '../../components/projects/private-questions.tsx'
import { NameRequest, ProjectControls } from '../../components/projects/project-controls.tsx'
import { Pending, Tabs } from '../../components/social/controls.tsx'
import social from '../../components/social/social.module.css'
import { useRead } from '../../queries/api.ts'
import { Activity } from './activity.tsx'
import { ConversationsByDay, useConversationsOf } from './conversations-by-day.tsx'
import css from './project.module.css'
import { WaitingOffers } from './waiting-offers.tsx'

const Work = lazyComponent(() => import('./work.tsx')).Part
const Team = lazyComponent(() => import('./team.tsx')).Part

const tabs = ['conversations', 'changes', 'tokens', 'team'] as const

export default function ProjectScreen({ id }: { id: string }) {
  const text = useText()
  const { data, error } = useRead(projects['projects.get'], { project: id })
  // The first tab's list loads at the same time.
  useConversationsOf(id)
  // It was merged into another.
  if (data && data.id !== id) return <Redirect to={`/projects/${data.id}`} replace />
  return (
    <div className={social.page}>
      <div className={social.back}>
        <BackLink to="/" name={text('app.library')} />
      </div>
      {isVivimError(error, 'not-found', 'bad-request') ? (
        <>
          <h1 className="visually-hidden">{text('team.project')}</h1>
          <Empty title={text('team.project.gone')}>{text('team.project.gone.text')}</Empty>
        </>
      ) : data ? (
        <ProjectPage project={data} />
      ) : (
        <Pending error={error} />
      )}
    </div>
  )
}

function ProjectPage({ project }: { project: Project }) {
  const text = useText()
  const { id, name, repositories, folders, conversations, rule, circle } = project
  const [search, setSearch] = useSearchParams()
  const sessions = useRead(library['conversations.list'], { project: [id], source: [...sessionSources], limit: 1 }).data?.items
  const hasSessions = sessions ? sessions.length > 0 : repositories.length + folders.length > 0
  const shown = tabs.filter((one) => hasSessions || (one !== 'changes' && one !== 'tokens'))
  const tab = shown.find((one) => one === search.get('tab')) ?? 'conversations'
  const unread = useRead(team['feed.unread-of-project'], { project: id }, { enabled: Boolean(circle), fresh: true }).data?.posts
  const places = new Set(
    repositories.length > 0 ? repositories.map(({ remote, folder }) => remote ?? folder) : folders.slice(0, 1),
  )
  return (
    <>
      <header className={`${social.row} ${css.head}`}>
        <h1 dir="auto">{projectName(project, text)}</h1>
        <ProjectControls project={project} />
      </header>
      <p className={`${social.soft} ${css.facts}`}>
        <DotSeparated facts={[text('team.project.count', { count: conversations }), ...places]} />
      </p>
      {name === null && <NameRequest project={project} />}
      <PrivateQuestions about={project} />
      {rule === 'offer' && <WaitingOffers />}
      {project.updated !== null && <Activity project={id} last={project.updated} />}
      <Tabs
        chosen={tab}
        choose={(next) => setSearch({ tab: next }, { replace: true })}
        tabs={shown.map((one) =>
          one === 'team' && circle && unread ? [one, text('team.tab.team'), unread] : [one, text(`team.tab.${one}`)],
        )}
      />
      {tab === 'conversations' && <ConversationsByDay project={id} />}
      {(tab === 'changes' || tab === 'tokens') && <Work project={id} view={tab} meanwhile={<Loading />} />}
      {tab === 'team' && <Team project={project} meanwhile={<Loading />} />}
    </>
  )
}
