import type { HomeServer } from '../../../../node-core/contract/api/servers.ts'
import { useText } from '../../../app/language/language.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { EntryFact } from '../../../components/parts.tsx'
import { useCopyOn } from '../../../queries/computers.ts'
import type { Device } from '../../../queries/devices.ts'

interface Props {
  device: Pick<Device, 'did' | 'lastSynced'>
  server: HomeServer | undefined
}

/** Whether another computer is synced with this one, or how much is still to copy. Renders nothing for other devices. */
export function CopyState({ device: { did, lastSynced }, server }: Props) {
  const text = useText()
  const { missing: said, asOf } = useCopyOn(did) ?? {}
  // A server that does not answer may have lost its data since it said that it has everything.
  const missing = server && !server.here ? (server.missing ?? (said || null)) : said
  if (missing === undefined) return null
  if (missing === 0 && asOf !== undefined)
    return (
      <EntryFact>
        {text('nodes.synced')} <TimeAgo time={asOf} /> · {text('devices.copy.away')}
      </EntryFact>
    )
  if (missing === 0) return <EntryFact>{text(server ? 'server.whole' : 'devices.copy.whole')}</EntryFact>
  if (missing !== null) {
    const id = server ? 'server.copying' : asOf === undefined ? 'devices.copy.left' : 'devices.copy.apart'
    return <EntryFact>{text(id, { count: missing })}</EntryFact>
  }
  // A home server's row already shows when it synced.
  const time = server ? undefined : (lastSynced ?? asOf)
  return (
    <EntryFact>
      {time !== undefined && (
        <>
          {text(lastSynced === null ? 'trouble.heard' : 'nodes.synced')} <TimeAgo time={time} /> ·{' '}
        </>
      )}
      {text('devices.copy.unknown')}
    </EntryFact>
  )
}
