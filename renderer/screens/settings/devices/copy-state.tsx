import type { HomeServer } from '../../../../node-core/contract/api/servers.ts'
import { useText } from '../../../app/language/language.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { EntryFact } from '../../../components/parts.tsx'
import { useCopyOn } from '../../../queries/computers.ts'

/** Whether another computer is synced with this one, or how much is still to copy. Renders nothing for other devices. */
export function CopyState({ device, server }: { device: string; server: HomeServer | undefined }) {
  const text = useText()
  const { missing: said, asOf } = useCopyOn(device) ?? {}
  // A server that does not answer may have lost its data since it said that it has everything.
  const missing = server && !server.here ? (server.missing ?? (said || null)) : said
  if (missing === undefined) return null
  if (missing === 0 && asOf !== undefined)
    return (
      <EntryFact>
        {text('nodes.synced')} <TimeAgo time={asOf} /> · {text('devices.copy.away')}
      </EntryFact>
    )
  const words =
    missing === null
      ? text('devices.copy.unknown')
      : missing > 0
        ? text(server ? 'server.copying' : 'devices.copy.left', { count: missing })
        : text(server ? 'server.whole' : 'devices.copy.whole')
  return <EntryFact>{words}</EntryFact>
}
