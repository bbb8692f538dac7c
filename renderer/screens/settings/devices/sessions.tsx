import { useState } from 'react'
import { useIntl } from 'react-intl'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { useSession } from '../../../app/session/session-context.tsx'
import { Button } from '../../../components/button.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, EntryFact } from '../../../components/parts.tsx'
import { endSessions, type SessionEntry, useSessions } from '../../../queries/sessions.ts'
import { Part } from '../part.tsx'
import { NewLink } from './new-link.tsx'
import { accessLevelOf } from './session-rights.ts'
import { SignOut } from './sign-out.tsx'

/** Browsers signed in by link, as opposed to paired devices. */
export function SessionsSection() {
  const text = useText()
  const session = useSession()
  const { data, error, refetch } = useSessions()
  return (
    <Part id="sessions" title={text('settings.sessions')}>
      {data ? (
        <SessionList items={data.items.filter(({ device }) => device === undefined)} />
      ) : isVivimError(error, 'forbidden') ? (
        <Notice>
          <p>{text('settings.sessions.forbidden')}</p>
        </Notice>
      ) : error ? (
        <ErrorNotice error={error} again={() => void refetch()} />
      ) : (
        <Loading />
      )}
      {session && <SignOut session={session} />}
    </Part>
  )
}

function SessionList({ items }: { items: readonly SessionEntry[] }) {
  const text = useText()
  const [making, setMaking] = useState(false)
  const [asked, setAsked] = useState<readonly SessionEntry[]>()
  // Current session first, then most recently used.
  const sorted = items.toSorted((a, b) => Number(b.current) - Number(a.current) || b.lastUsed - a.lastUsed)
  const others = items.filter(({ current }) => !current)
  const own = items.find(({ current }) => current)
  return (
    <>
      <Entries>
        {sorted.map((entry) => (
          <SessionLine key={entry.id} entry={entry} end={() => setAsked([entry])} />
        ))}
      </Entries>
      <Actions>
        <Button onClick={() => setMaking(true)}>{text('settings.link.make')}</Button>
        {others.length > 1 && <Button onClick={() => setAsked(others)}>{text('settings.sessions.end.others')}</Button>}
      </Actions>
      {making && <NewLink own={own?.capabilities ?? []} close={() => setMaking(false)} />}
      {asked && (
        <FormDialog
          role="alertdialog"
          kind="danger"
          title={text('settings.sessions.end.title', { count: asked.length })}
          submit={text('settings.sessions.end.action', { count: asked.length })}
          action={(call) => endSessions(call, asked)}
          close={() => setAsked(undefined)}
        >
          <p>{text('settings.sessions.end.text', { count: asked.length })}</p>
        </FormDialog>
      )}
    </>
  )
}

function SessionLine({ entry, end }: { entry: SessionEntry; end: () => void }) {
  const text = useText()
  const intl = useIntl()
  const { name, current, lastUsed, created, capabilities } = entry
  return (
    <Entry
      name={name ?? text('settings.sessions.unnamed')}
      own={current && text('settings.sessions.current')}
      actions={
        !current && (
          <Button onClick={end} aria-label={text('settings.sessions.end.name', { name: name ?? '' })}>
            {text('settings.sessions.end')}
          </Button>
        )
      }
    >
      <EntryFact>
        {text('settings.sessions.used')} <TimeAgo time={lastUsed} />
        {' · '}
        {text('settings.sessions.created', { day: intl.formatDate(created, { dateStyle: 'medium' }) })}
      </EntryFact>
      <EntryFact>{text(`settings.sessions.may.${accessLevelOf(capabilities)}`)}</EntryFact>
    </Entry>
  )
}
