import { type HomeServer, servers } from '../../../../node-core/contract/api/servers.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { useToast } from '../../../components/overlays/toasts.tsx'
import { EntryFact } from '../../../components/parts.tsx'
import { ProblemList } from '../../../components/problem-list.tsx'
import { useReload, useWrite } from '../../../queries/api.ts'

/** The lines that a home server adds to its entry in the list of devices. */
export function ServerState({ server, may }: { server: HomeServer; may: boolean }) {
  const text = useText()
  const toast = useToast()
  const authorize = useWrite(servers['servers.authorize'], {
    onSuccess: () => toast({ words: text('server.authorized') }),
    onSettled: useReload('devices', 'social'),
  })
  const { id, name, address, version, here, lastSynced, lastBackup, problems, needsAuthorization } = server
  const when = (time: number | null) => (time === null ? text('server.never') : <TimeAgo time={time} />)
  return (
    <>
      <EntryFact>
        <bdi dir="ltr">{address}</bdi> · {text('server.version', { version })}
      </EntryFact>
      <EntryFact>
        {!here && (
          <>
            {text('server.synced')} {when(lastSynced)} ·{' '}
          </>
        )}
        {text('server.backup')} {when(lastBackup)}
      </EntryFact>
      {problems.length > 0 && (
        <Notice kind="warning">
          <ProblemList items={problems} isRemote />
        </Notice>
      )}
      {needsAuthorization && (
        <Notice kind="warning">
          <p>{text('problems.server-unauthorized', { subject: name })}</p>
          {may && !here && (
            <Button disabled={authorize.isPending} onClick={() => authorize.mutate({ device: id })}>
              {text('server.authorize')}
            </Button>
          )}
        </Notice>
      )}
      {authorize.error && <ServerError error={authorize.error} />}
    </>
  )
}

/** The usual text of `peer-unreachable` speaks of a friend. */
export function ServerError({ error }: { error: unknown }) {
  const text = useText()
  if (!isVivimError(error, 'peer-unreachable')) return <ErrorNotice error={error} />
  return (
    <Notice kind="danger">
      <p>{text('server.unreachable')}</p>
    </Notice>
  )
}
