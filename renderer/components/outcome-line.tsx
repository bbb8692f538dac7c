/** A session's outcome, beneath its title in a list. Other conversations have none. */
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { isAgentSession } from '../../node-core/contract/library/agent-sources.ts'
import { useText } from '../app/language/language.tsx'
import { useOutcome } from '../queries/library/outcomes.ts'
import css from './outcome-line.module.css'

export const OutcomeLine = ({ conversation, source }: { conversation: ConversationId; source: string }) =>
  isAgentSession(source) ? <Line conversation={conversation} /> : null

function Line({ conversation }: { conversation: ConversationId }) {
  const text = useText()
  const found = useOutcome(conversation)
  const state = found?.failing ? text('team.session.failing') : found?.unfinished && text('team.session.unfinished')
  return (
    <span className={css.outcome} dir="auto">
      {state && <b>{state}. </b>}
      {found?.outcome[0]}
    </span>
  )
}

/** An outcome that is already loaded, on up to two lines. */
export const OutcomeText = ({ children }: { children: string }) => (
  <p className={css.text} dir="auto">
    {children}
  </p>
)
