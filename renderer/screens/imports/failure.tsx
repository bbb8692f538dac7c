import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { uploads } from '../../../node-core/contract/api/library/uploads.ts'
import { sources } from '../../../node-core/contract/content.ts'
import { catalogue, type ErrorCode } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { sourceNames } from '../../components/format/source-name.ts'
import { Notice } from '../../components/notice.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { useRead } from '../../queries/api.ts'
import type { ImportRun } from '../../queries/library/imports.ts'
import css from './report.module.css'
import { useReason } from './use-reason.ts'

/** Advice by error code. Other errors are not caused by the file. */
const remedies: Partial<Record<ErrorCode, MessageId>> = {
  'import-empty': 'imports.remedy.damaged',
  'import-unknown-format': 'imports.remedy.unknown',
  'import-damaged': 'imports.remedy.damaged',
  'import-unsafe-name': 'imports.remedy.unsafe',
  'import-bomb': 'imports.remedy.unsafe',
  'import-too-large': 'imports.remedy.large',
  'import-encrypted': 'imports.remedy.encrypted',
  'database-locked': 'imports.remedy.locked',
  'storage-full': 'imports.remedy.space',
  'quota-exceeded': 'imports.remedy.quota',
}
const isCode = (code: string): code is ErrorCode => Object.hasOwn(catalogue, code)

/** A failed import's cause, location and remedy. */
export function Failure({ run: { id, error } }: { run: ImportRun }) {
  const text = useText()
  const intl = useIntl()
  const services = intl.formatList(sources.flatMap((source) => (source === 'transcript' ? [] : sourceNames[source])))
  const code = error && isCode(error.code) ? error.code : 'internal'
  const uploader = useRead(uploads['uploads.list'], {}).data?.items.find((one) => one.import === id)
  const usual = remedies[code] ?? 'imports.remedy.internal'
  const remedy = uploader && usual === 'imports.remedy.damaged' ? 'imports.remedy.upload' : usual
  return (
    <div className={css.failure}>
      <p className={css.summary}>{text('imports.summary.failed')}</p>
      <Notice kind="danger">
        <p>{text(`error.${code}`)}</p>
        {/* For an unknown format, the list of services below is more useful. */}
        {error && (code !== 'import-unknown-format' || error.finding?.code === 'claude-manifest') && <Where error={error} />}
      </Notice>
      <p>{text(remedy, { services, name: uploader?.name })}</p>
      {code === 'import-unknown-format' && <Link href="/import">{text('imports.how')}</Link>}
    </div>
  )
}

/** The error's location and reason. */
function Where({ error: { finding, detail } }: { error: NonNullable<ImportRun['error']> }) {
  const reason = useReason()(finding ?? { ref: '', reason: detail ?? '' })
  if (reason.words === '') return null
  return (
    <p className={css.detail}>
      {finding && finding.ref !== '' && (
        <>
          <bdi>{finding.ref}</bdi>
          <br />
        </>
      )}
      <span lang={reason.lang} dir="auto">
        {reason.words}
      </span>
    </p>
  )
}
