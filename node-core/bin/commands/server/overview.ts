/** The node's overview in the words of `vivim status`. */
import { type Headline, type NodeOverview, type RowName, type Rows, rowNames } from '../../../contract/api/overview.ts'
import { oneLine } from '../../cli/format.ts'

const headlines: Readonly<Record<Headline, string>> = {
  'stopped': 'Nobody can connect until you start VIVIM.',
  'no-profile': 'Friends can reach you once you have a profile. Run “vivim profile set --handle NAME”.',
  'home': 'Friends reach you through your other computer.',
  'home-away': 'Friends reach you through your other computer, which is not connected to this one now.',
  'web': 'Friends reach you at your web address.',
  'direct': 'Friends connect to this computer directly.',
  'relay': 'Friends reach you through a relay.',
  'mail': 'Friends reach you by mail.',
  'unchecked': 'Friends are sent to your web address, which is not checked yet. Run “vivim doctor network”.',
  'offline': 'Friends can’t reach you: this computer is offline.',
  'relay-down': 'Friends can’t reach you: your relay isn’t answering.',
  'relay-refused': 'Friends can’t reach you: your relay refused this node.',
  'mail-down': 'Friends can’t reach you: your mailboxes aren’t answering.',
  'address-down': 'Friends can’t reach you: your web address isn’t answering.',
  'peer-failed': 'Friends can’t reach you: peer-to-peer could not start.',
  'connecting': 'Connecting…',
  'lan': 'Only people on your local network can connect to you.',
  'devices': 'Only your own devices can connect.',
  'local': 'VIVIM runs on this computer only. “vivim connect” lets friends reach you.',
}

const names: Readonly<Record<RowName, string>> = { server: 'Server', peer: 'Peer', mail: 'Mailboxes', fediverse: 'Fediverse' }

const states: Readonly<Record<Rows[RowName]['state'], string>> = {
  'stopped': 'not listening',
  'off': 'off',
  'local': 'this computer only',
  'lan': 'local network',
  'devices': 'your devices only',
  'devices-down': 'for your devices, not answering',
  'connecting': 'connecting',
  'unchecked': 'not checked yet',
  'public': 'on the web',
  'down': 'not answering',
  'offline': 'offline',
  'home': 'on your other computer',
  'home-away': 'on your other computer, not connected',
  'failed': 'could not start',
  'outgoing': 'outgoing only',
  'direct': 'direct',
  'relay': 'through a relay',
  'relay-down': 'the relay is not answering',
  'relay-refused': 'the relay refused this node',
  'standby': 'on standby',
  'paused': 'paused',
  'unused': 'not in use',
  'ready': 'working',
  'no-profile': 'needs a profile',
}

/** The headline and one line for each row, each with its name. */
export const describeOverview = ({ headline, home, rows }: NodeOverview): [name: string, text: string][] => [
  [
    'Friends',
    oneLine(home === null ? headlines[headline] : headlines[headline].replace('your other computer', () => `“${home}”`)),
  ],
  ...rowNames.map((name): [string, string] => {
    const { state, address } = rows[name]
    return [names[name], oneLine(address === null ? states[state] : `${states[state]}, ${address}`)]
  }),
]

export function describeWaiting(counts: Readonly<Record<'pending' | 'onItsWay' | 'overdue' | 'failed', number>>): string {
  const parts = [
    [counts.pending, 'to send'],
    [counts.onItsWay, 'in friends’ mailboxes'],
    [counts.overdue, 'overdue'],
    [counts.failed, 'failed'],
  ] as const
  return parts.flatMap(([count, what]) => (count > 0 ? `${count} ${what}` : [])).join(', ') || 'no deliveries'
}
