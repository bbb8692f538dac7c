/** The restore in a browser on the node's own computer. */
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { formatBytes } from '../../components/format/bytes.ts'
import { Notice } from '../../components/notice.tsx'
import dialog from '../../components/overlays/dialog.module.css'
import { Modal } from '../../components/overlays/modal.tsx'
import { Actions, HelpText } from '../../components/parts.tsx'
import { Progress } from '../../components/progress.tsx'
import { useRestore } from '../../queries/restore.ts'
import { RestoreFields } from '../locked/restore-form.tsx'
import { FolderList } from '../welcome/folder-list.tsx'
import { useProofCheck } from '../welcome/owner-gate.tsx'

export function RestoreInBrowser() {
  const text = useText()
  const intl = useIntl()
  const { state, start, cancel } = useRestore()
  /** The phrase, while the user chooses a backup. */
  const [choosing, setChoosing] = useState<string>()
  const { request, error } = (state.is === 'form' && state.failed) || {}
  useProofCheck(error)
  const offersMerge = request && !request.merge && isVivimError(error, 'store-exists')
  const { done = 0, total = 0 } = state.is === 'restoring' ? state : {}
  return (
    <>
      {/* The form stays mounted, so that a mistake in the phrase can be corrected. */}
      <div hidden={state.is !== 'form'}>
        <RestoreFields
          isPending={state.is !== 'form'}
          error={offersMerge ? undefined : error}
          start={(phrase, from) => (from === 'words' ? void start({ phrase, merge: false }) : setChoosing(phrase))}
        />
      </div>
      {offersMerge && (
        <Notice kind="warning">
          <p role="alert">{text('restore.merge.text')}</p>
          <Actions>
            <Button onClick={() => start({ ...request, merge: true })}>{text('restore.merge')}</Button>
          </Actions>
        </Notice>
      )}
      {state.is !== 'form' && (
        <>
          <p role="status">{text('restore.progress')}</p>
          <Progress label={text('restore.progress')} part={total > 0 ? done / total : undefined} />
        </>
      )}
      {state.is === 'restoring' && (
        <>
          {total > 0 && (
            <p>{text('restore.progress.size', { done: formatBytes(done, intl), total: formatBytes(total, intl) })}</p>
          )}
          <HelpText>{text('restore.progress.text')}</HelpText>
          <Actions>
            <Button onClick={cancel}>{text('app.cancel')}</Button>
          </Actions>
        </>
      )}
      {choosing !== undefined && (
        <Modal title={text('restore.choose')} close={() => setChoosing(undefined)}>
          <FolderList
            withBackups
            hint={text('restore.choose.hint')}
            action={text('restore.choose.folder')}
            choose={(path) => {
              setChoosing(undefined)
              void start({ phrase: choosing, path, merge: false })
            }}
          />
          <div className={dialog.actions}>
            <Button onClick={() => setChoosing(undefined)}>{text('app.cancel')}</Button>
          </div>
        </Modal>
      )}
    </>
  )
}
