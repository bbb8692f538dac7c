import { Pencil } from 'lucide-react'
import { lazy, type ReactNode, type Ref, Suspense } from 'react'
import { FormattedDateTimeRange } from 'react-intl'
import { Link } from 'wouter'
import { agentSources, isAgentSession } from '../../../../node-core/contract/library/agent-sources.ts'
import { useText } from '../../../app/language/language.tsx'
import { ErrorBoundary } from '../../../components/boundary.tsx'
import { sourceName } from '../../../components/format/source-name.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { ContinuedFrom } from './continued-from.tsx'
import css from './head.module.css'
import { originalAddress } from './original-address.ts'
import { Title } from './title.tsx'

const EarlierShares = lazy(() => import('../../../components/social/updates/share-progress.tsx'))
const AssistantAccess = lazy(() => import('./assistant-access.tsx'))
const SummaryCard = lazy(() => import('./summary-card.tsx'))
const SessionLine = lazy(() => import('./session-line.tsx'))

/** The conversation header: title, source, dates and annotations. */
export function Head(props: {
  conversation: Conversation
  editing: boolean
  edit: (editing: boolean) => void
  titleRef: Ref<HTMLHeadingElement>
  children?: ReactNode
}) {
  const { conversation, editing, edit, titleRef, children } = props
  const text = useText()
  const { source, models, projectId, projectName, archived, created, updated } = conversation
  const original = originalAddress(conversation)
  return (
    <header className={css.head}>
      <div className={css.line}>
        <Title conversation={conversation} editing={editing} edit={edit} ref={titleRef} />
        {!editing && (
          <button type="button" className={css.edit} aria-label={text('reader.rename')} onClick={() => edit(true)}>
            <Pencil size={16} strokeWidth={1.75} aria-hidden />
          </button>
        )}
      </div>
      <ul className={css.facts}>
        <li>{sourceName(source, text)}</li>
        {models.length > 0 && <Models models={models} />}
        {projectId && (
          <li>
            <Link href={`/projects/${projectId}`}>
              <bdi>{projectName ?? text('projects.unnamed')}</bdi>
            </Link>
          </li>
        )}
        {created !== null && (
          <li>
            <Span from={created} to={updated ?? created} />
          </li>
        )}
        {original && (
          <li>
            <a href={original} target="_blank" rel="noopener noreferrer">
              {text('reader.original', { service: sourceName(source, text) })}
            </a>
          </li>
        )}
        <ContinuedFrom conversation={conversation} />
        {conversation.private && (
          <li>{text(conversation.privateBy ? `projects.private.by.${conversation.privateBy}` : 'projects.rule.private')}</li>
        )}
        {archived && <li>{text('reader.archived')}</li>}
        <ErrorBoundary fallback={null}>
          <Suspense>{conversation.assistants && <AssistantAccess assistants={conversation.assistants} />}</Suspense>
        </ErrorBoundary>
      </ul>
      {(agentSources.includes(source) || source === 'pi') && (
        <div className={css.session}>
          <ErrorBoundary fallback={null}>
            <Suspense>
              <SessionLine conversation={conversation.id} />
            </Suspense>
          </ErrorBoundary>
        </div>
      )}
      {isAgentSession(source) && (
        <ErrorBoundary fallback={null}>
          <Suspense>
            <SummaryCard conversation={conversation.id} />
          </Suspense>
        </ErrorBoundary>
      )}
      <ErrorBoundary fallback={null}>
        <Suspense>
          <EarlierShares conversation={conversation.id} />
        </Suspense>
      </ErrorBoundary>
      {children}
    </header>
  )
}

/** Models to name before summarizing the rest as a count. */
const named = 2

function Models({ models }: { models: readonly string[] }) {
  const text = useText()
  const shown = models.slice(0, models.length > named + 1 ? named : models.length)
  const more = models.length - shown.length
  return (
    <>
      {shown.map((model) => (
        <li key={model}>
          <bdi>{model}</bdi>
        </li>
      ))}
      {more > 0 && <li title={models.slice(named).join(', ')}>{text('reader.models.more', { count: more })}</li>}
    </>
  )
}

/** The conversation's date range, or a single date. */
export const Span = ({ from, to }: { from: number; to: number }) => (
  <FormattedDateTimeRange from={new Date(from)} to={new Date(Math.max(from, to))} dateStyle="medium" />
)
