/** Tests each route with real traffic, and says what to do about a failure. Only servers that the user chose are contacted. */
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { networkCheck, RouteCheck } from '../../contract/api/network-check.ts'
import { attempt } from '../../contract/attempt.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import { explainCause, type NetworkCause } from '../../contract/network-cause.ts'
import type { Delivery } from '../delivery/index.ts'
import type { Mail } from '../mail/index.ts'
import { activeRelays, ipfsBootstrapOf, type PeerHost, stunServersOf, within } from '../p2p/index.ts'

const DIAL_TIMEOUT_MS = 15_000

interface CheckDeps {
  delivery: Pick<Delivery, 'http' | 'publicUrl'>
  host: PeerHost
  mail: Pick<Mail, 'check' | 'extra' | 'status'>
  stunAnswers(server: string): Promise<boolean>
  isLocalNetworkDenied(): Promise<boolean>
}
type Route = RouteCheck['route']
type Problem = NonNullable<RouteCheck['problem']>
type Advice = readonly [text: string, remedy: string]

const OTHER_RELAY = 'VIVIM replaces a relay that keeps failing. To choose one now: vivim connect --mail-relay HOST'
const mailAdvice: Partial<Record<Problem, Advice>> = {
  'unreachable': ['does not answer, on its own ports or on 443.', `Check your internet connection. ${OTHER_RELAY}`],
  'certificate': ['has no valid certificate.', 'Check this computer’s date, and whether your network intercepts connections.'],
  'self-signed': [
    'has a self-signed certificate, which VIVIM cannot verify.',
    'Name a relay that has a domain: vivim connect --mail-relay HOST',
  ],
  'forbidden': ['has no public address.', 'Check the relay’s name.'],
  'sign-up-refused': ['gives out no new addresses now.', OTHER_RELAY],
  'login-refused': ['no longer accepts your login.', 'VIVIM signs up again, and tells your contacts.'],
  'rate-limited': ['asks for a pause.', 'Messages wait, and are sent a little later.'],
  'rejected': ['refuses VIVIM’s mail.', `Update VIVIM. ${OTHER_RELAY}`],
  'size-limit': ['takes only small mails.', OTHER_RELAY],
  'lost': ['took a test mail, but did not deliver it in 30 seconds.', 'Try again later, or name another relay.'],
  'daily-limit': ['was not tried, because today’s upload limit is used up.', 'Wait until midnight UTC, or raise mailDailyBytes.'],
}

const blank = { target: null, problem: null, milliseconds: null, remedy: null }
const off = (route: Route, text: string, remedy: string | null = null): RouteCheck => ({
  ...blank,
  route,
  status: 'off',
  text,
  remedy,
})
const works = (route: Route, target: string | null, text: string): RouteCheck => ({ ...blank, route, target, status: 'ok', text })
const fails = (route: Route, target: string | null, problem: Problem, [text, remedy]: Advice): RouteCheck => ({
  ...blank,
  route,
  target,
  status: 'failed',
  problem,
  text,
  remedy,
})

function mailCheck(probe: Awaited<ReturnType<Mail['check']>>[number]): RouteCheck {
  if ('milliseconds' in probe) {
    const text = `A mail to yourself through ${probe.host} came back in ${(probe.milliseconds / 1000).toFixed(1)} s.`
    return { ...works('mail', probe.host, text), milliseconds: probe.milliseconds }
  }
  const [text = '', remedy = ''] = mailAdvice[probe.problem] ?? []
  return fails('mail', probe.host, probe.problem, [`The mail relay ${probe.host} ${text}`, remedy])
}

/** If the user's network caused the failure, shows that instead of the relay advice. Other findings are added to the result. */
function withCause(check: RouteCheck, cause: NetworkCause | undefined): RouteCheck {
  if (!cause) return check
  const { text, remedy } = explainCause(cause)
  if (!remedy) return { ...check, cause, text: `${check.text} ${text}` }
  return check.status === 'ok'
    ? check
    : { ...check, cause, text: `The mail relay ${check.target} cannot be used. ${text}`, remedy }
}

export function createNetworkCheck(
  { config, instance }: ContextWith<'config' | 'instance'>,
  { delivery, host, mail, stunAnswers, isLocalNetworkDenied }: CheckDeps,
): Feature<typeof networkCheck> {
  async function checkMail(account: Did): Promise<RouteCheck[]> {
    const { state } = mail.status(account)
    const unneeded = off('mail', 'This account has no mailbox. Friends collect their messages from this node’s web address.')
    if (config.databaseUrl && !config.publicUrl) return [off('mail', 'A cluster has no mailboxes.', 'Set publicUrl.')]
    if (config.publicUrl && state === 'off') return [unneeded]
    if (state === 'off' || state === 'paused')
      return [off('mail', 'Mailboxes are off, so you and a friend must be online together.', 'vivim connect')]
    const probes = await mail.check(account)
    if (probes.length === 0 && config.publicUrl) return [unneeded]
    if (probes.length === 0)
      return [
        fails('mail', null, 'unused', [
          'This account has no mailbox here.',
          'Create a profile, and check on the node that sends for it.',
        ]),
      ]
    const { relays } = mail.status(account)
    const forPhones = mail.extra.statuses(account).flatMap(({ host: relay, problem }) => {
      const [text = '', remedy = ''] = (problem && mailAdvice[problem]) ?? []
      return problem
        ? fails('mail', relay, problem, [`The mail relay ${relay} of your address for Delta Chat ${text}`, remedy])
        : []
    })
    return [
      ...probes.map((probe) => withCause(mailCheck(probe), relays.find(({ host }) => host === probe.host)?.cause)),
      ...forPhones,
    ]
  }

  async function checkIpfs(): Promise<RouteCheck> {
    const addresses = ipfsBootstrapOf(host.settings())
    if (addresses.length === 0) return off('ipfs', 'The IPFS network is not used.')
    const peer = await host.settled()
    const dials = peer ? addresses.map((address) => peer.connect(targetOf(address), within(peer, DIAL_TIMEOUT_MS))) : []
    const answered = (await Promise.allSettled(dials)).filter(({ status }) => status === 'fulfilled').length
    return answered > 0
      ? works('ipfs', null, `${answered} of ${addresses.length} IPFS bootstrap peers answer.`)
      : fails('ipfs', null, 'unreachable', [
          'No IPFS bootstrap peer answers.',
          'If mail works, you don’t need IPFS: vivim connect --no-ipfs',
        ])
  }

  async function checkRelay(address: string): Promise<RouteCheck> {
    try {
      const peer = await host.peer()
      await peer.connect(targetOf(address), within(peer, DIAL_TIMEOUT_MS))
      await peer.reserve(address)
      return works('relay', address, `The relay ${address} holds a place for you.`)
    } catch (error) {
      return isVivimError(error, 'forbidden')
        ? fails('relay', address, 'refused', [`The relay ${address} refuses this node.`, 'Send your peer id to its operator.'])
        : fails('relay', address, 'unreachable', [
            `The relay ${address} does not answer.`,
            'Check its address and your connection.',
          ])
    }
  }

  const checkStun = async (server: string): Promise<RouteCheck> =>
    (await stunAnswers(server))
      ? works('stun', server, `The STUN server ${server} answers.`)
      : fails('stun', server, 'unreachable', [
          `The STUN server ${server} does not answer.`,
          'Allow outgoing UDP, for calls and direct connections.',
        ])

  async function checkWeb(signal: AbortSignal): Promise<RouteCheck> {
    const url = delivery.publicUrl()
    if (!url) return off('web', 'This node has no web address.')
    const remedy = 'Check the proxy or tunnel, and try from outside: some routers lack NAT loopback.'
    const response = await delivery.http
      .request(`${url}/.well-known/vivim`, { limit: 16 * 1024, signal })
      .catch((error: unknown) => (isVivimError(error, 'profile-needed', 'forbidden') ? error.code : undefined))
    // Many servers resolve their own name to a private address, which the address guard refuses.
    if (response === 'forbidden')
      return {
        ...off('web', `${url} leads to a private address from here, so it was not checked.`, 'Open it from another network.'),
        target: url,
        problem: 'forbidden',
      }
    if (typeof response === 'string')
      return off('web', `Friends can reach this node at ${url} once an account has a profile.`, 'vivim profile set --handle NAME')
    if (response?.status !== 200)
      return fails('web', url, 'unreachable', [`No node answers at ${url} when asked from here.`, remedy])
    return attempt(() => JSON.parse(Buffer.from(response.body).toString()).instance) === instance.did
      ? works('web', url, `This node answers at ${url}.`)
      : fails('web', url, 'other-node', [`A different server answers at ${url}.`, remedy])
  }

  return {
    handlers: {
      async 'network.check'(_, { account, signal }) {
        const settings = host.settings()
        // Without a peer, UDP is not used. In Tor-only mode it must not be.
        const stunServers = host.state() === 'off' ? [] : stunServersOf(settings)
        const direct = [checkIpfs(), ...activeRelays(settings).map(checkRelay), ...stunServers.map(checkStun), checkWeb(signal)]
        const checks = (await Promise.all([checkMail(account), ...direct])).flat()
        const isDenied =
          ['lan', 'internet'].includes(settings.network ?? '') && host.state() !== 'off' && (await isLocalNetworkDenied())
        return {
          ok: checks.some(({ route, status }) => status === 'ok' && route !== 'stun'),
          checks,
          ...(isDenied && { localNetworkDenied: true }),
        }
      },
    },
  }
}
