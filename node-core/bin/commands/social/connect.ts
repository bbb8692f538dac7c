/** `vivim connect`: the app's “Connect over the internet”. */
import { setTimeout } from 'node:timers/promises'
import type { MailStatus } from '../../../contract/api/mail.ts'
import { type NetworkStatus, overInternet, TOR_ONLY_REFUSAL } from '../../../contract/api/network.ts'
import { VivimError } from '../../../contract/errors.ts'
import { isIpv4, MAX_NAMED_RELAYS, mailRelay } from '../../../contract/mail.ts'
import { command } from '../../cli/arguments.ts'
import { printResult } from '../../cli/social.ts'
import type { NodeClient } from '../../client/client.ts'

export const reachTexts: Record<NetworkStatus['reach'], string> = {
  none: 'Nobody can reach you yet. Run “vivim connect” while “vivim serve” is running.',
  lan: 'Only people on your local network can reach you so far. “vivim connect” connects over the internet.',
  internet: 'Friends can reach you over the internet.',
}
const aRelay = {
  what: 'a host name, like chat.example.org',
  parse: (text: string) => mailRelay.safeParse(text.toLowerCase()).data,
}
const RELAYS_SEE =
  'A mail relay sees your IP address, which mailboxes write to each other, when, and how much. It gets no name and no content.'
const SIGN_UP_WAIT_MS = 20_000

export async function afterSignUp(node: NodeClient, signal: AbortSignal): Promise<MailStatus> {
  for (const deadline = performance.now() + SIGN_UP_WAIT_MS; ; await setTimeout(200, undefined, { signal })) {
    const status = await node.call('mail.status', {}, signal)
    if (status.state !== 'connecting' || performance.now() > deadline) return status
  }
}

/** A relay without a domain signs its own certificate, unless its operator has arranged for another. */
function certificateWarnings({ enabled, relays, candidates }: MailStatus): string[] {
  return candidates.flatMap(({ host }) => {
    const tried = relays.find((relay) => relay.host === host)
    if (tried?.problem === 'self-signed')
      return `${host} cannot be used, because its certificate is self-signed. Name a relay that has a domain.`
    return enabled && !tried && isIpv4(host)
      ? `${host} will not work if its certificate is self-signed, as is usual for a relay without a domain.`
      : []
  })
}

function mailLines({ state, relays, candidates }: MailStatus): string[] {
  if (state === 'off') return ['Mailboxes are off, so you and a friend must be online together. --mail-relay HOST turns them on.']
  if (state === 'failed') return ['No mail relay could be used yet. “vivim doctor network” says why.']
  const mailboxes = relays.filter(({ address, retired }) => address && !retired)
  const heading =
    mailboxes.length > 0 ? 'Your mailboxes are on:' : 'Once the node runs and has a profile, it signs up on up to two of:'
  return [RELAYS_SEE, heading, ...(mailboxes.length > 0 ? mailboxes : candidates).map(({ host, page }) => `  ${host}  ${page}`)]
}

export const connectCommand = command({
  name: 'connect',
  summary: 'connects over the internet, with no server of your own',
  options: {
    'mail-relay': {
      type: 'string',
      multiple: true,
      most: MAX_NAMED_RELAYS,
      value: 'HOST',
      takes: aRelay,
      summary: 'uses this chatmail relay instead of the public list; repeatable',
    },
    'no-mail': { type: 'boolean', summary: 'keeps no mailboxes on mail relays' },
    'no-ipfs': { type: 'boolean', summary: 'does not use the public IPFS network, or sign up on a public mail relay' },
    'no-stun': { type: 'boolean', summary: 'does not use public STUN servers' },
    'no-port-mapping': { type: 'boolean', summary: 'does not ask the router to open ports' },
  },
  examples: [
    ['connect', 'then run “vivim invite --once”'],
    ['connect --no-ipfs --mail-relay chat.example.org', 'with a relay that you chose'],
  ],
  more:
    'Public computers help you and your friends find each other: they see your IP address, and when and with whom you connect. ' +
    `They cannot read what you share. Two mail relays hold your messages while you are offline. ${RELAYS_SEE}`,
  run({ values, context }) {
    const relays = values['mail-relay'].map((host) => host.toLowerCase())
    if (values['no-mail'] && relays.length > 0) throw new VivimError('bad-request', 'Give --mail-relay or --no-mail, not both.')
    return printResult(
      context,
      async (node, signal) => {
        const parts = { ipfs: !values['no-ipfs'], publicStun: !values['no-stun'], portMapping: !values['no-port-mapping'] }
        // The node would refuse only the last call, after it has signed up for mail.
        if ((await node.call('network.status', {}, signal)).torOnly) throw new VivimError('bad-request', TOR_ONLY_REFUSAL)
        // Mail comes first, so that a change of mode cannot start a route that is being refused.
        if (values['no-mail']) await node.call('mail.configure', { enabled: false }, signal)
        else if (relays.length > 0) await node.call('mail.configure', { enabled: true, relays }, signal)
        // Scripts that keep off the public network with --no-ipfs must stay off it.
        else if (parts.ipfs) await node.call('mail.configure', { enabled: true }, signal)
        await node.call('network.configure', { ...overInternet, ...parts }, signal)
        const mail = await afterSignUp(node, signal)
        return { ...(await node.call('network.status', {}, signal)), mail }
      },
      ({ state, reach, mail }) => [
        reach === 'internet'
          ? reachTexts.internet
          : state === 'off'
            ? 'Saved. “vivim serve” starts the node.'
            : 'Connecting. “vivim peers” shows when friends can reach you.',
        ...mailLines(mail),
        ...certificateWarnings(mail),
      ],
    )
  },
})
