/** An import report: summary, unreadable items and statistics. */

import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { importId } from '../../../node-core/contract/api/fields.ts'
import { deletedName } from '../../../node-core/contract/api/library/imports.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import buttons from '../../components/button.module.css'
import { DotSeparated } from '../../components/dotted.tsx'
import { Empty } from '../../components/empty.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Page } from '../../components/page.tsx'
import { type ImportRun, isInProgress, useImport, useImportReport } from '../../queries/library/imports.ts'
import { presetLibrary } from '../library/library-state.ts'
import { LibraryOverview } from '../library/overview/lazy-overview.tsx'
import { RunningImport } from './active-imports.tsx'
import { ExtensionOffer } from './extension-offer.tsx'
import { Failure } from './failure.tsx'
import { formatName } from './format-name.ts'
import { ImportStats } from './import-stats.tsx'
import { ImportedConversations } from './imported-conversations.tsx'
import { LeftOut } from './left-out.tsx'
import css from './report.module.css'
import { ReportActions } from './report-actions.tsx'
import { Summary } from './summary.tsx'
import { Unanswered } from './unanswered.tsx'
import { Unreadable } from './unreadable.tsx'

/** The warnings which say that some of a conversation's content did not arrive. */
const losses = /-(?:lost|incomplete)$/

export default function ImportReport({ run }: { run: string }) {
  const id = importId.safeParse(run)
  return id.success ? <Report key={id.data} id={id.data} /> : <ImportNotFound />
}

/** Shown for an unknown import id. */
function ImportNotFound() {
  const text = useText()
  return (
    <Page>
      <h1 className="visually-hidden">{text('imports.title')}</h1>
      <Empty title={text('imports.none.title')} actions={<Link href="/import">{text('imports.back')}</Link>}>
        {text('imports.none.text')}
      </Empty>
    </Page>
  )
}

function Report({ id }: { id: ImportId }) {
  const text = useText()
  const { data: run, error, refetch } = useImport(id)
  if (isVivimError(error, 'not-found')) return <ImportNotFound />
  return (
    <Page back={<BackLink to="/import" name={text('imports.back')} />}>
      {error && <ErrorNotice error={error} again={() => void refetch()} />}
      {!run && !error && <Loading />}
      {run && <ReportBody run={run} />}
    </Page>
  )
}

function ReportBody({ run }: { run: ImportRun }) {
  const text = useText()
  const intl = useIntl()
  const { id, name, state, format, started } = run
  const ended = !isInProgress(run)
  const { data: report, error, refetch } = useImportReport(id, ended)
  const when = intl.formatDate(started, { dateStyle: 'long', timeStyle: 'short' })
  const choices = state === 'failed' ? run.error?.choices : undefined
  const kept = state === 'done' || state === 'cancelled' || state === 'interrupted'
  const { imported = 0, updated = 0, unchanged = 0, unreadableTotal = 0 } = report?.conversations ?? {}
  const hasChats = state === 'done' && imported + updated + unchanged > 0
  const isLost = unreadableTotal > 0 || Boolean(report?.warnings.some(({ code = '' }) => losses.test(code)))
  // The buttons appear only once the report has loaded, because their place depends on it.
  const actions = ended && !choices && (state !== 'done' || report || error) && <ReportActions run={run} report={report} />
  return (
    <>
      <header className={css.head}>
        <h1>
          <bdi>{name === deletedName ? text('library.deleted.name') : name}</bdi>
        </h1>
        <p>
          <DotSeparated facts={[formatName(format, text), when]} />
        </p>
      </header>
      {!ended && <RunningImport run={run} />}
      {state === 'failed' && (choices ? <Unanswered id={id} choices={choices} /> : <Failure run={run} />)}
      {error && !isVivimError(error, 'not-found') && <ErrorNotice error={error} again={() => void refetch()} />}
      {report && state !== 'failed' && <Summary report={report} state={state} />}
      {kept && !!report?.conversations.deleted && <LeftOut run={run} count={report.conversations.deleted} />}
      {hasChats && (
        <>
          <div>
            <Link href="/" className={`${buttons['button']} ${buttons['primary']}`} onClick={() => presetLibrary({})}>
              {text('organize.browse')}
            </Link>
          </div>
          {!isLost && <LibraryOverview />}
        </>
      )}
      {!hasChats && actions}
      {report && state !== 'failed' && (
        <>
          <Unreadable report={report} />
          <Disclosure title={text('organize.report.details')} isSet={isLost || !hasChats}>
            <ImportStats report={report} />
          </Disclosure>
        </>
      )}
      {hasChats && isLost && <LibraryOverview />}
      {state === 'done' && <ExtensionOffer />}
      {hasChats && actions}
      {report && kept && <ImportedConversations import={id} />}
    </>
  )
}
