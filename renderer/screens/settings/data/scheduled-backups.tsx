import { useId, useState } from 'react'
import { useIntl } from 'react-intl'
import { backups } from '../../../../node-core/contract/api/backups.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { formatBytes } from '../../../components/format/bytes.ts'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import fields from '../../../components/forms/fields.module.css'
import { FolderField } from '../../../components/forms/folder-field.tsx'
import { handleSubmit } from '../../../components/forms/handle-submit.ts'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Actions, Fact, Facts, HelpText, PageSection } from '../../../components/parts.tsx'
import { useWrite } from '../../../queries/api.ts'
import { type ScheduledBackups, useScheduledBackups, useSetBackupSchedule } from '../../../queries/backup.ts'
import { Choice } from '../choice.tsx'
import css from './scheduled-backups.module.css'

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
  const many = useId()
  const set = useSetBackupSchedule()
  const [folder, setFolder] = useState(own.folder ?? '')
  const [rhythm, setRhythm] = useState(intervalOf(own.every))
  const [keep, setKeep] = useState(String(own.keep))
  const whole = Number(keep)
  const good = folder.trim() !== '' && Number.isInteger(whole) && whole >= 1 && whole <= 100
  // Keep a custom interval unless a different preset is selected.
  const every = rhythm === intervalOf(own.every) ? own.every : intervals[rhythm]
  const save = handleSubmit(() => {
    if (good) set.mutate({ folder: folder.trim(), every, keep: whole })
  })
  return (
    <>
      {own.folder !== null && <BackupStatus own={own} />}
      <form className={`${fields.form} ${css.form}`} onSubmit={save}>
        <FolderField
          label={text('settings.backup.own.folder')}
          hint={text('settings.backup.own.folder.hint')}
          value={folder}
          change={setFolder}
        />
        <Choice
          name={text('settings.backup.own.every')}
          value={rhythm}
          change={setRhythm}
          options={names.map((one) => ({ value: one, label: text(`settings.backup.own.every.${one}`) }))}
        />
        <label htmlFor={many}>{text('settings.backup.own.keep')}</label>
        <input
          id={many}
          className={`${fields.field} ${css.number}`}
          type="number"
          min={1}
          max={100}
          autoComplete="off"
          value={keep}
          onChange={({ target }) => setKeep(target.value)}
        />
        {set.error && <ErrorNotice error={set.error} />}
        <p role="status" className={css.done}>
          {set.isSuccess && text('settings.backup.own.saved')}
        </p>
        <Actions>
          <Button type="submit" disabled={!good || set.isPending}>
            {text(own.folder === null ? 'settings.backup.own.start' : 'settings.backup.own.change')}
          </Button>
          {own.folder !== null && (
            <Button disabled={set.isPending} onClick={() => set.mutate({ folder: null, every, keep: own.keep })}>
              {text('settings.backup.own.stop')}
            </Button>
          )}
        </Actions>
      </form>
      {folder !== '' && <HelpText>{text('settings.backup.own.stays')}</HelpText>}
    </>
  )
}

function BackupStatus({ own: { last, next, trouble } }: { own: ScheduledBackups }) {
  const text = useText()
  const intl = useIntl()
  const run = useWrite(backups['backups.run'])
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
        <Button disabled={run.isPending} onClick={() => run.mutate({})}>
          {text('protect.now')}
        </Button>
      </Actions>
    </>
  )
}
