import { Pencil } from 'lucide-react'
import { lazy, type ReactNode, type Ref, Suspense } from 'react'
import { FormattedDateTimeRange } from 'react-intl'
import { Link } from 'wouter'
import { agentSources, isAgentSession } from '../../../../node-core/contract/library/agent-sources.ts'
import { lastMessageOf } from '../../../../node-core/contract/library/last-message.ts'
import { useText } from '../../../app/language/language.tsx'
import { ErrorBoundary } from '../../../components/boundary.tsx'
import { sourceName } from '../../../components/format/source-name.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useAfterText } from '../after-text.ts'
import { ContinuedFrom } from './continued-from.tsx'
import css from './head.module.css'
import { originalAddress } from './original-address.ts'
import { SummaryCard } from './summary-card.tsx'
import { Title } from './title.tsx'

const EarlierShares = lazy(() => import('../../../components/social/updates/share-progress.tsx'))
const AssistantAccess = lazy(() => import('./assistant-access.tsx'))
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
  const { source, projectId, projectName, uploadedBy, archived, created } = conversation
  const isAfterText = useAfterText()
  const original = originalAddress(conversation)
  return (
    <header className={css.head}>
      <div className={css.line}>
        <Title conversation={conversation} editing={editing} edit={edit} ref={titleRef} />
        {!editing && (
          <button type="button" className={css.edit} aria-label={text('reader.rename')} onClick={() => edit(true)}>
            <Pencil size={16} aria-hidden />
          </button>
        )}
      </div>
      <ul className={css.facts}>
        <li>{sourceName(source, text)}</li>
        {uploadedBy && <li>{text('tokens.uploaded-by', { name: uploadedBy.name })}</li>}
        {projectId && (
          <li>
            <Link href={`/projects/${projectId}`}>
              <bdi>{projectName ?? text('projects.unnamed')}</bdi>
            </Link>
          </li>
        )}
        {created !== null && (
          <li>
            <Span from={created} to={lastMessageOf(conversation) ?? created} />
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
      {agentSources.includes(source) && (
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
          <SummaryCard conversation={conversation.id} />
        </ErrorBoundary>
      )}
      <ErrorBoundary fallback={null}>
        <Suspense>{isAfterText && <EarlierShares conversation={conversation.id} />}</Suspense>
      </ErrorBoundary>
      {children}
    </header>
  )
}

/** The conversation's date range, or a single date. */
export const Span = ({ from, to }: { from: number; to: number }) => (
  <FormattedDateTimeRange from={new Date(from)} to={new Date(Math.max(from, to))} dateStyle="medium" />
)
