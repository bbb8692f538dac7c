/**
 * Provides the TLS certificate, from externally renewed files or from a local CA that the user installs on their devices.
 * Checks every minute and reloads without downtime.
 * Invariant: an unusable certificate never replaces the current one.
 */

import { createHash, createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { isIP, isIPv6 } from 'node:net'
import { hostname, networkInterfaces } from 'node:os'
import { leafLifetime, permitted, vpnRange } from '../../adapters/x509/policy.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { Config } from '../../config/config.ts'
import { VivimError } from '../../contract/errors.ts'
import { parseServerAddress } from '../../contract/home-server.ts'
import type { Did } from '../../contract/ids.ts'
import { addressList } from '../../http/proxies.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { Tls, TlsPair } from '../../ports/tls.ts'

const POLL_MS = 60_000
/** Remaining lifetime at which a leaf certificate is renewed, in milliseconds. */
const RENEW_BEFORE_MS = leafLifetime / 3

export interface NodeTls extends Tls {
  close(): void
}

/** Returns undefined if TLS is not configured. */
export async function openTls(
  { tlsCert, tlsKey, localTls }: Pick<Config, 'tlsCert' | 'tlsKey' | 'localTls'>,
  parts: LocalTlsDeps,
): Promise<NodeTls | undefined> {
  if (tlsCert !== undefined && tlsKey !== undefined) return await tlsFromFiles({ cert: tlsCert, key: tlsKey }, parts)
  return localTls ? await tlsFromLocalCa(parts) : undefined
}

/** Loads a certificate and key from PEM files and polls them for changes. Error: `cannot-listen`. */
export async function tlsFromFiles(
  paths: { cert: string; key: string },
  { scheduler }: Pick<LocalTlsDeps, 'scheduler'>,
): Promise<NodeTls> {
  const read = async (): Promise<TlsPair> => {
    const [cert, key] = await Promise.all([readFile(paths.cert, 'utf8'), readFile(paths.key, 'utf8')])
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new TypeError('the key does not match the certificate')
    return { cert, key }
  }
  const first = await read().catch((cause: unknown) => {
    throw new VivimError('cannot-listen', `${paths.cert}, ${paths.key}: expected a PEM certificate and its matching key.`, {
      cause,
    })
  })
  return pollCertificate(first, scheduler, async (now) => {
    const next = await read()
    return next.cert === now.cert && next.key === now.key ? undefined : next
  })
}

export interface LocalTlsDeps {
  keychain: Keychain
  /** The first account's device. Names the keychain entry, since stores can share a keychain. */
  owner: Did
  /** The node's display name, shown in certificate lists on other devices. */
  name: string
  clock: Clock
  random: RandomBytes
  scheduler: Scheduler
  /** Names and addresses to certify. Defaults to this machine's. */
  names?: () => readonly string[]
}

/** Issues a certificate from the local CA for all of this machine's private addresses. */
export async function tlsFromLocalCa(parts: LocalTlsDeps): Promise<NodeTls> {
  const { keychain, clock, random, scheduler, names: wanted = machineNames } = parts
  const { makeLeaf, makeRoot, packRoot, permitsRange, unpackRoot } = await import('../../adapters/x509/certificates.ts')
  const entry = `tls:${parts.owner}`
  const kept = await keychain.get(entry)
  const root = kept ? unpackRoot(kept) : makeRoot(`VIVIM ${parts.name}`.slice(0, 60), clock.now(), random)
  if (!kept) await keychain.set(entry, packRoot(root))
  // One name outside the root's constraints would invalidate the whole certificate.
  const isExcluded = addressList(permitsRange(root, vpnRange) ? [] : [vpnRange])
  const names = (): string[] => wanted().filter((name) => !(isIP(name) && isExcluded(name)))
  let named = names()
  // Include the root in the chain so new clients can show its fingerprint.
  const issue = (subjects: readonly string[]): TlsPair => {
    const { key, cert } = makeLeaf(root, subjects, clock.now(), random)
    return { key, cert: `${cert.trim()}\n${root.certificate.toString()}` }
  }
  // Electron's BoringSSL cannot check an IP address against name constraints, and rejects any leaf that lists one.
  const make = (): TlsPair => ({
    ...issue(named),
    byName: issue([...new Set(['localhost', ...named.filter((name) => !isIP(name))])]),
  })
  const { raw } = root.certificate
  const fingerprint = createHash('sha256')
    .update(raw)
    .digest('hex')
    .toUpperCase()
    .replaceAll(/..(?!$)/g, '$&:')
  const tls = pollCertificate(make(), scheduler, async ({ cert }) => {
    const next = names()
    const old = new X509Certificate(cert).validToDate.getTime() - clock.now() < RENEW_BEFORE_MS
    if (!old && next.join() === named.join()) return undefined
    named = next
    return make()
  })
  return Object.assign(tls, { root: { bytes: raw, fingerprint } })
}

function pollCertificate(first: TlsPair, scheduler: Scheduler, look: (now: TlsPair) => Promise<TlsPair | undefined>): NodeTls {
  let pair = first
  let names = certificateNames(first)
  const followers: ((pair: TlsPair) => void)[] = []
  const tasks = scheduler.scope('certificate')
  tasks.repeat('poll', { everyMs: POLL_MS, firstMs: POLL_MS }, async () => {
    const next = await look(pair)
    if (!next || tasks.signal.aborted) return
    for (const changed of followers) changed(next)
    pair = next
    names = certificateNames(next)
  })
  return {
    get pair() {
      return pair
    },
    get names() {
      return names
    },
    onChange: (changed) => void followers.push(changed),
    close: () => void tasks.stop(),
  }
}

/** A certificate's subject alternative names, normalized as browsers write them. */
function certificateNames({ cert }: TlsPair): string[] {
  const altNames = new X509Certificate(cert).subjectAltName?.split(', ') ?? []
  return altNames.flatMap((one) => {
    const [, kind, name = ''] = /^(DNS|IP Address):([\w.:*-]+)$/.exec(one) ?? []
    if (kind === undefined) return []
    return isIPv6(name) ? new URL(`https://[${name}]`).hostname.slice(1, -1) : name.toLowerCase()
  })
}

/** This machine's name and addresses and the `configured` hosts, limited by the CA's name constraints. */
export function machineNames(configured: readonly string[] = []): string[] {
  // A phone on the same Wi-Fi may not be in the VPN, so such an address counts only if it is configured.
  const allowed = addressList(permitted.addresses.filter((range) => range !== vpnRange))
  const addresses = Object.values(networkInterfaces())
    .flatMap((all) => all ?? [])
    .map(({ address }) => address.replace(/%.*$/, ''))
  const local = localName()
  const hosts = configured.map((one) => one.toLowerCase().replace(/:\d+$/, '')).filter((one) => parseServerAddress(one))
  return [...new Set(['localhost', ...hosts, ...(local ? [local] : []), ...addresses.filter((one) => allowed(one))])]
}

/** This machine's mDNS name (`name.local`), or undefined if the hostname is not a valid label. */
export function localName(name: string = hostname()): string | undefined {
  const own = name.toLowerCase().replace(/\..*$/, '')
  return /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(own) ? `${own}.local` : undefined
}
