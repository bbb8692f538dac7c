/** Warns that a shared conversation was not imported whole. */

import type { SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import { doubtsIn } from '../../../../node-core/contract/library/not-understood.ts'
import { useText } from '../../../app/language/language.tsx'
import { Notice } from '../../notice.tsx'

export function NotUnderstood({ sessions = [] }: { sessions: SharePreview['notUnderstood'] }) {
  const text = useText()
  return sessions.map(({ program, records, missingHistory, newerTables, ...doubts }) => (
    <Notice key={program} kind="warning">
      {records > 0 && <p>{text('agents.unknown.records', { program, records })}</p>}
      {newerTables && <p>{text('agents.unknown.tables', { program })}</p>}
      {missingHistory && <p>{text('agents.unknown.history', { program })}</p>}
      {doubtsIn(doubts).map(({ code, params }) => (
        <p key={code}>{text(`imports.reason.${code}`, params)}</p>
      ))}
    </Notice>
  ))
}
