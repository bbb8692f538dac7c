import { useState } from 'react'
import { useIntl } from 'react-intl'
import { nodes } from '../../../../node-core/contract/api/nodes.ts'
import { type HomeServer, servers } from '../../../../node-core/contract/api/servers.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { Notice } from '../../../components/notice.tsx'
import { Actions, EntryFact } from '../../../components/parts.tsx'
import { ProblemList } from '../../../components/problem-list.tsx'
import { useItems } from '../../../queries/api.ts'
import { useJoiningServers } from '../../../queries/devices.ts'
import { useWrite } from '../../../queries/write.ts'
import { useWebAddressDialog } from '../../network/web-address/use-dialog.tsx'
import { AddPerson } from './add-person.tsx'
import { ServerError } from './server-error.tsx'

/** The names of the server's other accounts, as a list in a sentence. Empty if there are none. */
export function usePeopleOn(server: HomeServer | undefined, only?: 'locked' | 'notBackedUp'): string {
  const text = useText()
  const people = server?.people.filter((person) => !only || person[only]) ?? []
  return useIntl().formatList(people.map(({ name }) => name ?? text('household.unnamed')))
}

/** The lines that a home server adds to its entry in the list of devices. */
export function ServerState({ server, may, restore }: { server: HomeServer; may: boolean; restore: (() => void) | undefined }) {
  const text = useText()
  const authorize = useWrite(servers['servers.authorize'], { confirm: () => text('server.authorized') })
  const backUp = useWrite(servers['servers.back-up'], {
    confirm: ({ done }) => text(done ? 'server.back-up.done' : 'server.back-up.running'),
  })
  const { id, name, address, version, here, missing, lastSynced, lastBackup, problems, needsAuthorization, web } = server
  const node = useItems(nodes['nodes.list']).data?.find(({ instance }) => instance === server.instance)
  // A server that this computer has not tried yet has no count either, but does not look lost.
  const isUntried = useJoiningServers().some((one) => one.id === id) || node?.state === 'starting'
  const names = usePeopleOn(server)
  const [locked, notBackedUp] = [usePeopleOn(server, 'locked'), usePeopleOn(server, 'notBackedUp')]
  const [isAdding, setAdding] = useState(false)
  const webAddress = useWebAddressDialog('links')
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
      {web && (
        <EntryFact>
          <bdi dir="ltr">{web.url}</bdi> · {text(`address.level.${web.level}`)} · {text(`tunnel.up.${web.reachability}`)}
        </EntryFact>
      )}
      {names && <EntryFact>{text('household.people', { names })}</EntryFact>}
      {notBackedUp && <EntryFact>{text('household.not-backed-up', { names: notBackedUp })}</EntryFact>}
      {locked && <EntryFact>{text('household.locked', { names: locked })}</EntryFact>}
      {locked && server.authority && (
        <EntryFact>
          {text('server.certificate')} <bdi dir="ltr">{server.authority}</bdi>
        </EntryFact>
      )}
      {may && !here && (
        <Actions>
          {!needsAuthorization && (
            <>
              <Button onClick={() => setAdding(true)}>{text('household.add')}</Button>
              {webAddress.button(text(web ? 'address.title' : 'address.get'))}
              <Button aria-busy={backUp.isPending} onClick={() => backUp.run({ device: id })}>
                {text('server.back-up')}
              </Button>
            </>
          )}
          {restore && missing === null && !isUntried && <Button onClick={restore}>{text('server.restore')}</Button>}
        </Actions>
      )}
      <ServerError error={backUp.error} />
      {isAdding && <AddPerson server={server} close={() => setAdding(false)} />}
      {webAddress.dialog}
      {problems.length > 0 && (
        <Notice kind="warning">
          <ProblemList items={problems} isRemote />
        </Notice>
      )}
      {needsAuthorization && (
        <Notice kind="warning">
          <p>{text('problems.server-unauthorized', { subject: name })}</p>
          {may && !here && (
            <Button aria-busy={authorize.isPending} onClick={() => authorize.run({ device: id })}>
              {text('server.authorize')}
            </Button>
          )}
        </Notice>
      )}
      <ServerError error={authorize.error} />
    </>
  )
}
