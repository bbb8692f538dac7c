import { useState } from 'react'
import { useIntl } from 'react-intl'
import { backups } from '../../../../node-core/contract/api/backups.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { formatBytes } from '../../../components/format/bytes.ts'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { Field } from '../../../components/forms/fields.tsx'
import { FolderField } from '../../../components/forms/folder-field.tsx'
import { Form } from '../../../components/forms/form.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Actions, Fact, Facts, HelpText, PageSection } from '../../../components/parts.tsx'
import { type ScheduledBackups, useScheduledBackups } from '../../../queries/backup.ts'

/** Interval presets in hours. */
const intervals = { 'twice-a-day': 12, 'daily': 24, 'weekly': 168 } as const
type Interval = keyof typeof intervals
const names: readonly Interval[] = ['twice-a-day', 'daily', 'weekly']
/** Maps a custom interval to a preset. */
const intervalOf = (hours: number): Interval => names.find((one) => hours <= intervals[one]) ?? 'weekly'

/** Scheduled backup settings and status. */
export function ScheduledBackupSettings() {
  const text = useText()
  const { data: own, error, refetch } = useScheduledBackups()
  // Unavailable to read-only sessions and on multi-account nodes.
  if (isVivimError(error, 'forbidden')) return null
  return (
    <PageSection title={text('settings.backup.own')}>
      {own ? <ScheduleForm own={own} /> : error ? <ErrorNotice error={error} again={() => void refetch()} /> : <Loading />}
    </PageSection>
  )
}

function ScheduleForm({ own }: { own: ScheduledBackups }) {
  const text = useText()
  const set = backups['backups.set-schedule']
  const [folder, setFolder] = useState(own.folder ?? '')
  const [rhythm, setRhythm] = useState(intervalOf(own.every))
  // Keep a custom interval unless a different preset is selected.
  const every = rhythm === intervalOf(own.every) ? own.every : intervals[rhythm]
  return (
    <>
      {own.folder !== null && <BackupStatus own={own} />}
      <Form
        keep
        kind="plain"
        submit={text(own.folder === null ? 'settings.backup.own.start' : 'settings.backup.own.change')}
        disabled={folder.trim() === ''}
        action={(call, field) => call(set, { folder: folder.trim(), every, keep: Number(field('keep')) })}
        buttons={
          own.folder !== null && (
            <ActionButton
              label={text('settings.backup.own.stop')}
              action={(call) => call(set, { folder: null, every, keep: own.keep })}
            />
          )
        }
      >
        <FolderField
          label={text('settings.backup.own.folder')}
          hint={text('settings.backup.own.folder.hint')}
          value={folder}
          change={setFolder}
        />
        <Choice
          label={text('settings.backup.own.every')}
          value={rhythm}
          change={setRhythm}
          options={names.map((one) => ({ value: one, label: text(`settings.backup.own.every.${one}`) }))}
        />
        <Field
          label={text('settings.backup.own.keep')}
          name="keep"
          type="number"
          min={1}
          max={100}
          required
          defaultValue={own.keep}
        />
      </Form>
      {folder !== '' && <HelpText>{text('settings.backup.own.stays')}</HelpText>}
    </>
  )
}

function BackupStatus({ own: { last, next, trouble } }: { own: ScheduledBackups }) {
  const text = useText()
  const intl = useIntl()
  return (
    <>
      {trouble && (
        <Notice kind="warning">
          <p>{text('settings.backup.own.trouble')}</p>
          <p>{text(trouble.code === 'bad-request' ? 'problems.cause.folder-missing' : `error.${trouble.code}`)}</p>
        </Notice>
      )}
      <Facts>
        <Fact name={text('settings.backup.own.last')} {...(last ? { more: <bdi dir="ltr">{last.path}</bdi> } : {})}>
          {last ? (
            <>
              <TimeAgo time={last.created} /> · {formatBytes(last.bytes, intl)}
            </>
          ) : (
            text('settings.backup.own.none')
          )}
        </Fact>
        {next !== null && (
          <Fact name={text('settings.backup.own.next')}>
            {intl.formatDate(next, { dateStyle: 'medium', timeStyle: 'short' })}
          </Fact>
        )}
      </Facts>
      <Actions>
        <ActionButton label={text('protect.now')} action={(call) => call(backups['backups.run'], {})} />
      </Actions>
    </>
  )
}
