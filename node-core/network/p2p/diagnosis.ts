/** Explains the state of the network, with a remedy for each finding. */
import type { NetworkFinding, NetworkStatus } from '../../contract/api/network.ts'

const loadRemedies: Partial<Record<NodeJS.Platform, string>> = {
  darwin: 'WebRTC needs macOS 14 on Apple silicon, or macOS 26 on Intel. If you have that, reinstall VIVIM.',
  win32: 'Install the Microsoft Visual C++ Redistributable (x64), or reinstall VIVIM. WebRTC also needs “localhost” to resolve.',
}

interface Facts extends Pick<NetworkStatus, 'mode' | 'state' | 'reachability' | 'peers' | 'relays' | 'torOnly' | 'ipfs'> {
  readonly relayedPeers: number
  /** On a chatmail relay. */
  readonly hasMailbox: boolean
  readonly ipfsUnreachable: boolean
  readonly missingTransports: readonly string[]
  readonly failure: string
}

const finding = (
  code: NetworkFinding['code'],
  severity: NetworkFinding['severity'],
  text: string,
  remedy: string,
): NetworkFinding => ({ code, severity, text, remedy })

export function diagnose({
  mode,
  state,
  reachability,
  peers,
  relays,
  relayedPeers,
  hasMailbox,
  missingTransports,
  failure,
  torOnly,
  ipfs,
  ipfsUnreachable,
}: Facts): NetworkFinding[] {
  if (torOnly)
    return [finding('tor-only', 'info', 'Tor-only mode is on, so peer-to-peer is off.', 'Use the Tor tunnel to be reachable.')]
  if (mode === 'off')
    return [
      finding('off', 'info', 'Peer-to-peer connections are off.', 'You need them to share, unless you have a public address.'),
    ]
  if (state === 'failed')
    return [finding('start-failed', 'error', failure, 'Check the listening addresses, then choose the mode again.')]
  if (state !== 'running') return []
  // Being hard to reach is no problem with a mailbox, and not yet one while a relay is connecting.
  const isCovered = hasMailbox || relays.some((relay) => relay.state === 'connecting')
  return [
    relays.some((relay) => relay.state === 'refused') &&
      finding('relay-refused', 'warning', 'A relay refused this node.', 'Send your peer id to the relay’s operator.'),
    relays.some((relay) => relay.state === 'unreachable') &&
      finding('relay-unreachable', 'warning', 'A relay cannot be reached.', 'Check its address and your internet connection.'),
    ipfsUnreachable &&
      finding(
        'ipfs-unreachable',
        hasMailbox ? 'info' : 'warning',
        'The IPFS network cannot be reached.',
        'VIVIM keeps trying. Check your internet connection, accept a friend’s invite, or set “ipfsBootstrap”.',
      ),
    mode === 'internet' &&
      !isCovered &&
      ['none', 'lan'].includes(reachability) &&
      finding(
        'not-reachable',
        'warning',
        'Friends outside your home can’t reach you yet.',
        ipfs
          ? 'VIVIM keeps trying. Check your internet connection.'
          : 'Choose “Connect over the internet”, or run “vivim connect”.',
      ),
    missingTransports.length > 0 &&
      finding(
        'transport-missing',
        'warning',
        `${missingTransports.join(' and ')} could not be started.`,
        `${loadRemedies[process.platform] ?? 'Reinstall VIVIM.'} Check that it may use UDP. Other transports still work.`,
      ),
    mode === 'lan' &&
      finding('lan-only', 'info', 'Only your local network is used.', 'Choose internet mode to reach people elsewhere.'),
    peers === 0 &&
      !isCovered &&
      finding('no-peers', 'info', 'No peer is connected.', 'Open an invite link, or send yours to someone.'),
    mode === 'internet' &&
      !isCovered &&
      !relays.some((relay) => relay.mailbox) &&
      finding(
        'no-mailbox',
        'info',
        'No mailbox is working, so messages arrive only while you and the sender are both online.',
        'See Mailboxes in Settings, or run “vivim doctor network”.',
      ),
    relayedPeers > 0 &&
      finding(
        'relayed-peers',
        'info',
        'Some traffic goes through a relay. It is encrypted, but slower.',
        'Turning on UPnP on your router may allow a direct connection.',
      ),
  ].filter((one) => one !== false)
}
