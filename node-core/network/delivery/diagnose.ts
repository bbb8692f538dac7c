/** Explains why federation with a host fails. Sends nothing that changes state there. */

import type { ContextWith } from '../../base/feature.ts'
import type { delivery } from '../../contract/api/social/delivery.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Output } from '../../contract/method.ts'
import type { HttpClient, HttpResponse } from '../../ports/web.ts'
import { approximateDuration } from '../../text/duration.ts'
import { parseAddress, webFinger, webFingerUrl } from './discovery.ts'
import type { Handshake } from './handshake.ts'
import { parseObject } from './wire/encoding.ts'

type Diagnosis = Output<(typeof delivery)['delivery.diagnose']>
type Check = Diagnosis['checks'][number]
export interface DiagnoseDeps {
  http: HttpClient
  handshake: Handshake
  enabled(): boolean
  publicUrl(): string | undefined
  allowsHost(host: string): boolean
}
interface Probe extends DiagnoseDeps {
  origin: URL
  name: string | undefined
  signal: AbortSignal
}

/** The strictest common server, Misskey, refuses signatures that are further off. */
const TOLERATED_SKEW_MS = 5 * MINUTE
const limit = 1 << 20

const ok = (name: Check['name'], detail: string): Check => ({ name, status: 'ok', detail, remedy: null })
const skipped = (name: Check['name'], detail: string): Check => ({ name, status: 'skipped', detail, remedy: null })
const failed = (name: Check['name'], detail: string, remedy: string): Check => ({ name, status: 'failed', detail, remedy })
const reasonOf = (error: unknown): string => (isVivimError(error) ? (error.detail ?? error.message) : 'The request failed.')

function connectionFailure(error: unknown): Check {
  const cause = error instanceof Error ? error.cause : undefined
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : ''
  if (/CERT|SSL|TLS|UNABLE_TO_VERIFY|EPROTO/.test(code))
    return failed(
      'certificate',
      `The TLS connection was refused (${code}).`,
      'Check this machine’s date. The host needs a current certificate for its name from a public CA, with the full chain.',
    )
  return failed(
    'connection',
    reasonOf(error),
    isVivimError(error, 'forbidden')
      ? 'Use the host’s public name, or an invite link. For two nodes on one machine, start both with --allow-loopback-peers.'
      : 'Check the name, the port and this machine’s connection. If they are right, the host is down or behind a firewall.',
  )
}

function checkClock({ headers: { date } }: HttpResponse, now: number): Check {
  const skew = now - Date.parse(String(date))
  if (Number.isNaN(skew)) return skipped('clock', 'The host did not send its time.')
  if (Math.abs(skew) <= TOLERATED_SKEW_MS) return ok('clock', 'The clocks agree.')
  return failed(
    'clock',
    `This node’s clock is ${approximateDuration(skew)} ${skew > 0 ? 'ahead of' : 'behind'} the host’s.`,
    'Turn on automatic time (NTP) on the machine that is wrong.',
  )
}

async function checkWebFinger({ http, origin, name, signal }: Probe): Promise<{ check: Check; actor?: string }> {
  const remedy = 'Check the handle. The host’s proxy must pass /.well-known/webfinger, with its query, to the server.'
  try {
    if (name)
      return { actor: await webFinger(http, origin, name, signal), check: ok('webfinger', 'The handle resolves to an actor.') }
    const { status, body } = await http.request(webFingerUrl(origin, origin.hostname), { limit, signal })
    if (status === 200 && parseObject(body)) return { check: ok('webfinger', 'WebFinger answers.') }
    if (status === 404 || status === 400) return { check: skipped('webfinger', 'Give handle@host to test a look-up.') }
    return { check: failed('webfinger', `WebFinger returned HTTP ${status} without a valid document.`, remedy) }
  } catch (error) {
    return { check: failed('webfinger', reasonOf(error), remedy) }
  }
}

/** Posts an empty object, which a working inbox rejects or ignores. */
async function checkInbox({ http, origin, signal }: Probe, actor: string | undefined, isVivim: boolean): Promise<Check> {
  const remedy = 'The host’s proxy and firewall must pass POST requests for the inbox to the server.'
  const type = 'application/activity+json'
  try {
    const document = actor ? await http.request(actor, { headers: { accept: type }, limit, signal }) : undefined
    const { inbox } = (document && parseObject(document.body)) ?? {}
    const url = typeof inbox === 'string' ? inbox : `${origin.origin}/inbox`
    const { status } = await http.request(url, { body: '{}', headers: { 'content-type': type }, limit, signal })
    if ([202, 400, 401, 403, 422].includes(status)) return ok('inbox', 'The inbox answers.')
    if (status === 404 && url !== inbox && !isVivim) return skipped('inbox', 'The host has no inbox at the usual path.')
    return failed('inbox', `The inbox returned HTTP ${status}.`, remedy)
  } catch (error) {
    return failed('inbox', reasonOf(error), remedy)
  }
}

async function checkHandshake({ handshake, origin, signal, publicUrl }: Probe, isVivim: boolean): Promise<Check> {
  if (!isVivim && publicUrl())
    return skipped('handshake', 'The host is not a federating VIVIM node. It can get only public posts.')
  if (!isVivim)
    return failed(
      'handshake',
      'The host is not a VIVIM node, so it must be able to reach this one.',
      'Give this node a public URL.',
    )
  try {
    await handshake.initiate(origin.origin, signal)
    return ok('handshake', 'Both nodes proved their instance keys.')
  } catch (error) {
    return isVivimError(error, 'domain-blocked')
      ? failed('handshake', 'The host’s domain rules refuse this node.', 'Ask its operator to allow this node’s domain.')
      : failed('handshake', reasonOf(error), 'Check both clocks, and that the host’s public URL is the address given here.')
  }
}

/** Stops at a failure that makes the remaining checks pointless. */
async function* runChecks(probe: Probe, now: () => number): AsyncGenerator<Check, unknown> {
  const { http, origin, signal } = probe
  if (!probe.enabled())
    return yield failed(
      'network',
      'Networking is off.',
      'Run “vivim serve --network internet”, or set a public URL and create a profile.',
    )
  yield ok('network', 'Networking is on.')
  if (!probe.allowsHost(origin.host))
    return yield failed(
      'domain',
      'This node’s domain rules refuse the host.',
      'See “vivim domain list”, then remove the block or allow the domain.',
    )
  yield ok('domain', 'This node’s domain rules allow the host.')
  let response: HttpResponse
  try {
    response = await http.request(`${origin.origin}/.well-known/vivim`, { limit, signal })
  } catch (error) {
    return yield connectionFailure(error)
  }
  yield ok('connection', 'The host answers.')
  yield origin.protocol === 'https:'
    ? ok('certificate', 'The certificate is valid.')
    : skipped('certificate', 'Plain HTTP on this machine.')
  yield checkClock(response, now())
  const isVivim = response.status === 200 && 'instance' in (parseObject(response.body) ?? {})
  const { check, actor } = await checkWebFinger(probe)
  yield check
  yield await checkInbox(probe, actor, isVivim)
  return yield await checkHandshake(probe, isVivim)
}

export async function diagnose(
  { clock, config }: ContextWith<'clock' | 'config'>,
  deps: DiagnoseDeps,
  host: string,
  signal: AbortSignal,
): Promise<Diagnosis> {
  const address = parseAddress(host.replace(/^https?:\/\/([^/]+)\/?$/, '$1'), config.allowLoopbackPeers)
  const checks: Check[] = []
  for await (const check of runChecks({ ...deps, ...address, signal }, () => clock.now())) checks.push(check)
  return { ok: checks.every(({ status }) => status !== 'failed'), checks }
}
