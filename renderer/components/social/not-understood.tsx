/** Warns that a shared agent session was not imported whole. */
import type { SharePreview } from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { Notice } from '../notice.tsx'

export function NotUnderstood({ sessions = [] }: { sessions: SharePreview['notUnderstood'] }) {
  const text = useText()
  return sessions.map(({ program, records, missingHistory, newerTables }) => (
    <Notice key={program} kind="warning">
      {records > 0 && <p>{text('agents.unknown.records', { program, records })}</p>}
      {newerTables && <p>{text('agents.unknown.tables', { program })}</p>}
      {missingHistory && <p>{text('agents.unknown.history', { program })}</p>}
    </Notice>
  ))
}
