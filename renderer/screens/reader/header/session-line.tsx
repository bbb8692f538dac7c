/** The second line of an agent session's header. */
import { GitBranch } from 'lucide-react'
import { useEffect, useState } from 'react'
import { useIntl } from 'react-intl'
import { RUNNING_MS, sessions, totalTokens } from '../../../../node-core/contract/api/library/sessions.ts'
import { MINUTE } from '../../../../node-core/contract/durations.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { approximateDuration } from '../../../../node-core/text/duration.ts'
import { ChangedFiles } from '../../../../node-core/view/tools/diff.ts'
import { useText } from '../../../app/language/language.tsx'
import { CodeLine } from '../../../components/command.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { TokenTable } from '../../../components/token-table.tsx'
import { useRead } from '../../../queries/api.ts'
import css from './head.module.css'

export default function SessionLine({ conversation }: { conversation: ConversationId }) {
  const text = useText()
  const intl = useIntl()
  const work = useRead(sessions['conversations.work'], { conversation }).data
  const {
    data: original,
    dataUpdatedAt,
    refetch,
  } = useRead(sessions['conversations.original'], { conversation }, { fresh: true })
  const [open, setOpen] = useState<'files' | 'tokens' | 'resume'>()
  const isRunning = original?.running === true
  // No event announces that a session has stopped.
  useEffect(() => {
    if (!isRunning || !dataUpdatedAt) return
    const timer = setTimeout(() => void refetch(), RUNNING_MS / 2)
    return () => clearTimeout(timer)
  }, [isRunning, dataUpdatedAt, refetch])
  if (!work) return null

  const total = work.tokens.reduce((sum, row) => sum + totalTokens(row), 0)
  const labels = {
    files: work.files.length > 0 && text('content.changed', { count: work.files.length }),
    tokens: total > 0 && text('team.session.tokens', { count: intl.formatNumber(total, { notation: 'compact' }) }),
    resume: Boolean(original?.command) && text('team.session.resume'),
  }
  return (
    <>
      <ul className={css.facts}>
        {isRunning && (
          <li title={text('team.session.running.why')}>
            <b className={css.running}>{text('team.session.running')}</b>
          </li>
        )}
        {work.duration > 0 && <li>{approximateDuration(Math.max(MINUTE, work.duration), intl.locale)}</li>}
        {work.branch && (
          <li>
            <GitBranch size={12} role="img" aria-label={text('team.session.branch')} /> <bdi>{work.branch}</bdi>
          </li>
        )}
        {(['files', 'tokens', 'resume'] as const).map(
          (name) =>
            labels[name] && (
              <li key={name}>
                <button type="button" className={css.more} aria-haspopup="dialog" onClick={() => setOpen(name)}>
                  {labels[name]}
                </button>
              </li>
            ),
        )}
      </ul>
      {open && (
        <Modal title={labels[open] || ''} close={() => setOpen(undefined)}>
          {open === 'files' && <ChangedFiles files={work.files} />}
          {open === 'tokens' && <TokenTable tokens={work.tokens} />}
          {open === 'resume' && original?.command && (
            <>
              <p>{text('team.session.resume.how')}</p>
              <CodeLine line={original.command} />
              <div className={dialog.actions}>
                <CopyButton content={original.command} wide />
              </div>
            </>
          )}
        </Modal>
      )}
    </>
  )
}
