import { useState } from 'react'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { downloadBlob } from '../../components/save-file.ts'
import type { ImportReport, ImportRun } from '../../queries/library/imports.ts'
import { useWrite } from '../../queries/write.ts'
import css from './report.module.css'

/** Actions for a finished import. */
export function ReportActions({ run, report }: { run: ImportRun; report: ImportReport | undefined }) {
  const text = useText()
  const undo = useWrite(imports['imports.undo'], { done: () => setAsking(false) })
  const [asking, setAsking] = useState(false)
  const stopped = run.state === 'cancelled' || run.state === 'interrupted'
  const json = report && `${JSON.stringify(report, null, 2)}\n`
  const close = () => {
    setAsking(false)
    undo.reset()
  }
  return (
    <div className={css.actions}>
      {stopped && (
        <ActionButton
          kind="primary"
          label={text('imports.resume')}
          action={(call) => call(imports['imports.resume'], { import: run.id })}
        />
      )}
      {(stopped || run.state === 'done') && <Button onClick={() => setAsking(true)}>{text('imports.undo')}</Button>}
      {json && (
        <span className={css.file}>
          <Button onClick={() => downloadBlob(new Blob([json], { type: 'application/json' }), `import-report-${run.id}.json`)}>
            {text('imports.report.save')}
          </Button>
          <CopyButton content={json} what={text('imports.report.copy')} />
        </span>
      )}
      {asking && (
        <Confirm
          title={text('imports.undo.title')}
          action={text('imports.undo')}
          danger
          busy={undo.isPending}
          confirm={() => undo.run({ import: run.id })}
          close={close}
        >
          <ul className={css.undo}>
            <li>{text('imports.undo.hidden')}</li>
            <li>{text('imports.undo.erased')}</li>
            <li>{text('imports.undo.stays')}</li>
            <li>{text('imports.undo.notes')}</li>
            <li>{text('imports.undo.again')}</li>
          </ul>
          <ErrorNotice error={undo.error} />
        </Confirm>
      )}
    </div>
  )
}
