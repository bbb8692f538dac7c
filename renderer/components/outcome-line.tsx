/** A session's outcome, beneath its title in a list. Other conversations have none. */
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { isAgentSession } from '../../node-core/contract/library/agent-sources.ts'
import { useText } from '../app/language/language.tsx'
import { useOutcome } from '../queries/library/outcomes.ts'
import css from './outcome-line.module.css'
import { RowLine } from './row.tsx'

export const OutcomeLine = ({ conversation, source }: { conversation: ConversationId; source: string }) =>
  isAgentSession(source) ? <Line conversation={conversation} /> : null

function Line({ conversation }: { conversation: ConversationId }) {
  const text = useText()
  const found = useOutcome(conversation)
  const state = found?.failing ? text('team.session.failing') : found?.unfinished && text('team.session.unfinished')
  return <RowLine label={state && `${state}.`}>{found?.outcome[0]}</RowLine>
}

/** An outcome that is already loaded, on up to two lines. */
export const OutcomeText = ({ children }: { children: string }) => (
  <p className={css.text} dir="auto">
    {children}
  </p>
)
