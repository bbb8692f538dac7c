/** Builds the node's validated configuration. No other module reads the environment. */

import { readFileSync, statSync } from 'node:fs'
import { homedir, hostname } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'
import { VivimError } from '../contract/errors.ts'
import { serverAddress } from '../contract/home-server.ts'
import { didPattern } from '../contract/ids.ts'
import { DEFAULT_PORT } from '../contract/loopback-url.ts'
import { MAX_NAMED_RELAYS, mailRelay, PUBLIC_MAIL_RELAYS } from '../contract/mail.ts'
import { announceAddress, listenAddress, peerAddress, peerId } from '../contract/multiaddr.ts'
import { builtSiteUrl, parseSiteUrl } from '../contract/site.ts'
import { tunnelSettings } from '../contract/tunnel.ts'
import { isAddressRange } from '../http/proxies.ts'
import { type AgentFolders, agentFolders, cliCommand, cliProblem } from './agent-folders.ts'
import { dataDirectoryOf, type Environment, settingsFile, shortDirectoryOf } from './folders.ts'
import { homeServerDefaults } from './home-server.ts'
import { type ImportLocations, importLocations } from './import-locations.ts'
import { withoutSnapFolders } from './snap.ts'

export { dataDirectoryOf, type Environment, settingsFile }

/** An integer, or its decimal string from the command line. */
const integerSetting = (least: number, most: number) =>
  z.union([
    z.int().min(least).max(most),
    z
      .string()
      .regex(/^\d{1,15}$/)
      .transform(Number)
      .pipe(z.int().min(least).max(most)),
  ])
/** An address or a name, with or without a port; never a whole URL. */
const hostText = z.string().regex(/^[^\s/@?#,“”"']{1,255}$/)
/** An HTTP(S) origin without a path, query or credentials. */
const originText = z
  .string()
  .refine((text) => URL.canParse(text) && /^https?:$/.test(new URL(text).protocol))
  .transform((text) => new URL(text))
  .refine((url) => url.pathname === '/' && !url.search && !url.hash && !url.username && !url.password)
  .transform((url) => url.origin)
const domainText = z.string().regex(z.regexes.domain).lowercase().max(200)
const socksAddress = z
  .string()
  .refine(
    (text) => /^[\d.]+:[1-9]\d*$/.test(text) && z.ipv4().safeParse(text.split(':')[0]).success && URL.canParse(`http://${text}`),
  )
const urlText = (schemes: RegExp) => z.string().refine((text) => schemes.test(URL.parse(text)?.protocol ?? ''))
/** Hides the password in a URL. */
export const withoutPassword = (text: string): string =>
  text.replace(/(:\/\/[^:@/]*:).*@|(password=)[^&]*/g, (_, user, name) => (user ? `${user}…@` : `${name}…`))
const MAX_INTEGER = Number.MAX_SAFE_INTEGER

/** User settings, from `<data>/config.json` (`vivim config`), a `VIVIM_*` variable or the command-line option of the same name. */
export const settings = z.strictObject({
  host: hostText.default('127.0.0.1').describe('Address to listen on.'),
  port: integerSetting(0, 65_535).default(DEFAULT_PORT).describe('Port to listen on; 0 picks a free port.'),
  names: z.array(hostText).default([]).describe('Additional host names to accept, such as a proxy’s.'),
  publicUrl: originText.optional().describe('The node’s public URL behind a proxy or tunnel.'),
  siteUrl: z
    .string()
    .refine((text) => parseSiteUrl(text) !== undefined)
    .optional()
    .describe('The site that invites and shared files link to, instead of the build’s.'),
  linkDirectory: urlText(/^https?:$/)
    .default('https://privatebin.info/directory/api')
    .describe('The directory of link hosts. It is read only when the user asks for a link or for hosts.'),
  tlsCert: z.string().min(1).optional().describe('TLS certificate file (PEM), reloaded when it changes.'),
  tlsKey: z.string().min(1).optional().describe('TLS private key file (PEM).'),
  localTls: z.boolean().default(false).describe('Serve HTTPS on the local network with the node’s own CA (vivim tls setup).'),
  homeServer: serverAddress.optional().describe('Makes this node a home server, at this address in your network.'),
  homeServerBackups: z.string().min(1).optional().describe('The folder for backups that a new home server starts with.'),
  homeServerFolder: z
    .string()
    .min(1)
    .optional()
    .describe('The NAS’s name for the folder that holds a container’s data directory.'),
  join: z.string().min(1).max(2000).optional().describe('A pairing link that “vivim serve” uses once, before it starts.'),
  trustedProxies: z
    .array(z.string().refine(isAddressRange))
    .default([])
    .describe('Proxy addresses whose X-Forwarded headers are trusted.'),
  metricsToken: z.string().min(16).optional().describe('Lets /metrics be read from other machines with this bearer token.'),
  uploadLimit: integerSetting(1, MAX_INTEGER)
    .default(64 * 1024 ** 3)
    .describe('Maximum size of an uploaded export, in bytes.'),
  deviceName: z.string().min(1).max(200).optional().describe('What this node is called on other devices.'),
  modelsDir: z
    .string()
    .min(1)
    .max(4096)
    .optional()
    .describe('The folder for local models, instead of “models” in the data directory.'),
  modelsHub: originText.default('https://huggingface.co').describe('Where models are downloaded from.'),
  databaseUrl: urlText(/^postgres(ql)?:$/)
    .optional()
    .describe('PostgreSQL instead of SQLite. Makes the node part of a cluster.'),
  databaseReplicaUrl: urlText(/^postgres(ql)?:$/)
    .optional()
    .describe('Cluster: a replica for public pages.'),
  masterKeyFile: z
    .string()
    .min(1)
    .max(4096)
    .optional()
    .describe('Cluster: the file with the key that protects the accounts’ keys.'),
  redisUrl: urlText(/^rediss?:$/)
    .optional()
    .describe('Cluster: Redis, for notifications, presence and rate limits.'),
  clusterListen: hostText
    .regex(/^(?!0\.0\.0\.0:|\[::\]:).+:\d{1,5}$/)
    .default('127.0.0.1:0')
    .describe('Cluster: where the other processes reach this one.'),
  blobsDirectory: z.string().min(1).optional().describe('Cluster: the folder for files, shared by all processes.'),
  s3Url: z
    .string()
    .regex(/^https?:\/\/[^\s@?#]+$/)
    .optional()
    .describe('Cluster: an S3 bucket for files, instead of a folder.'),
  s3Region: z
    .string()
    .regex(/^[\w-]{1,64}$/)
    .default('us-east-1')
    .describe('Cluster: the bucket’s region.'),
  s3Credentials: z
    .string()
    .regex(/^[^\s:]+:\S+$/)
    .optional()
    .describe('Cluster: the bucket’s access key.'),
  leaseSeconds: integerSetting(1, 600).default(15).describe('Cluster: how long a silent process keeps its accounts.'),
  idleSeconds: integerSetting(1, MAX_INTEGER).default(600).describe('Cluster: how long an unused account stays open.'),
  network: z.enum(['off', 'lan', 'internet']).optional().describe('Peer-to-peer networking. Off until it is set.'),
  roles: z
    .array(z.enum(['pds', 'relay', 'edge']))
    .min(1)
    .default(['pds'])
    .describe('pds hosts accounts; relay helps other nodes connect; edge caches a node’s public posts.'),
  p2pListen: z.array(listenAddress).max(16).default([]).describe('Addresses for the peer to listen on, instead of the defaults.'),
  p2pAnnounce: z.array(announceAddress).max(4).default([]).describe('Public addresses that lead to the peer.'),
  bootstrap: z.array(peerAddress).max(16).default([]).describe('Peers to stay connected to.'),
  relays: z.array(peerAddress).max(4).default([]).describe('Relays through which this node is reached.'),
  stunServers: z.array(hostText).max(4).default([]).describe('STUN servers to use instead of the relays’.'),
  turnServers: z
    .array(z.string().regex(/^turns?:[\w.:[\]-]{1,255}(\?transport=(udp|tcp))?$/))
    .max(4)
    .default([])
    .describe('TURN servers for calls, instead of the relays’. Needs turnSecret.'),
  turnSecret: z.string().min(16).optional().describe('coturn’s static-auth-secret, for turnServers or a relay’s own coturn.'),
  publicStun: z.boolean().default(false).describe('Use well-known public STUN servers, unless stunServers names others.'),
  portMapping: z.boolean().default(true).describe('In internet mode, ask the router to open ports (UPnP).'),
  helpFriends: z.boolean().default(false).describe('Be a relay and mailbox for the people you follow.'),
  declinedHelpers: z.array(peerId).max(256).default([]).describe('Peers whose offer of help was declined.'),
  ipfs: z.boolean().default(false).describe('Use the public IPFS network to find peers.'),
  ipfsBootstrap: z.array(peerAddress).max(16).default([]).describe('IPFS bootstrap peers, instead of the public ones.'),
  listed: z.boolean().default(false).describe('List this node’s contact cards in its relays’ directories.'),
  mail: z.boolean().optional().describe('Keep mailboxes on chatmail relays. Off until it is set.'),
  mailRelays: z
    .array(mailRelay)
    .max(MAX_NAMED_RELAYS)
    .default([])
    .describe('The chatmail relays to use, in order of preference.'),
  defaultMailRelays: z
    .array(mailRelay)
    .max(64)
    .default([...PUBLIC_MAIL_RELAYS])
    .describe('The chatmail relays to draw from at random while mailRelays is empty.'),
  mailDailyBytes: integerSetting(65_536, MAX_INTEGER).default(268_435_456).describe('How much mail an account uploads in a day.'),
  tunnel: tunnelSettings.optional().describe('The tunnel (vivim tunnel up).'),
  acmeDirectory: z
    .url({ protocol: /^https$/ })
    .default('https://acme-v02.api.letsencrypt.org/directory')
    .describe('The certificate authority for tunnels whose TLS ends at this node.'),
  torOnly: z.boolean().default(false).describe('Send all traffic through Tor, and none if Tor is not running.'),
  torSocks: socksAddress.optional().describe('The SOCKS proxy of a Tor that you run yourself.'),
  i2pSocks: socksAddress.optional().describe('The SOCKS proxy of an I2P router that you run yourself.'),
  ingressDomain: domainText.optional().describe('Relay: gives members public addresses under this domain.'),
  ingressHost: hostText.optional().describe('Relay: the address for visitors’ TLS connections, instead of all.'),
  ingressPort: integerSetting(0, 65_535).default(443).describe('Relay: the port for visitors’ TLS connections.'),
  ingressPublicPort: integerSetting(1, 65_535).optional().describe('Relay: the public port, if it is mapped to ingressPort.'),
  ingressNames: z
    .array(z.string().refine((text) => z.tuple([domainText, peerId]).safeParse(text.split('=')).success))
    .default([])
    .describe('Relay: host names of your choice for some members.'),
  relayAllow: z.array(peerId).default([]).describe('Relay: the peer ids to serve. Empty means anyone.'),
  relayDirectory: z.boolean().default(false).describe('Relay: keep a directory of members who ask to be listed.'),
  stunPort: integerSetting(1, 65_535).optional().describe('Relay: the port of coturn on this host.'),
  mailboxBytes: integerSetting(16_384, MAX_INTEGER).default(67_108_864).describe('Relay: the size of each mailbox.'),
  mailboxTotalBytes: integerSetting(0, MAX_INTEGER).default(4_294_967_296).describe('Relay: the size of all mailboxes together.'),
  mailboxDays: integerSetting(1, 30).default(30).describe('Relay: how long messages and unused mailboxes are kept.'),
  edgeOrigin: originText.optional().describe('Edge: the node whose public posts are served.'),
  edgeAuthors: z.array(z.string().regex(didPattern)).default([]).describe('Edge: the accounts to serve. Empty means all.'),
  edgeCacheBytes: integerSetting(65_536, MAX_INTEGER).default(268_435_456).describe('Edge: the size of the cache in memory.'),
  edgeStaleHours: integerSetting(0, 720).default(24).describe('Edge: how long copies are served while the origin is offline.'),
  allowLoopbackPeers: z.boolean().default(false).describe('Allow plain HTTP to peers on this machine. For demos and tests.'),
  directories: z.array(originText).max(8).default([]).describe('Directories to ask for the addresses of a DID.'),
  rateLimit: integerSetting(1, MAX_INTEGER)
    .default(3000)
    .describe('Unauthenticated requests per minute from one address or host.'),
  userRateLimit: integerSetting(1, MAX_INTEGER).default(12_000).describe('API calls per minute by one hosted user.'),
  logRequests: z.boolean().default(false).describe('Log every request (never its content).'),
})
export type Settings = z.output<typeof settings>

/** The expected value of each setting, completing the message “<setting> takes …”. */
export const settingExpectations: Readonly<Record<keyof Settings, string>> = {
  host: 'an address of this machine, like 127.0.0.1',
  port: 'a whole number from 0 to 65535',
  names: 'host names, like vivim.example.org or 192.168.1.5:4747',
  publicUrl: 'an address without a path, like https://vivim.example.org',
  siteUrl: 'an https address, like https://example.org/vivim',
  linkDirectory: 'the address of a PrivateBin directory’s API',
  tlsCert: 'the name of a file',
  tlsKey: 'the name of a file',
  localTls: 'true or false',
  homeServer: 'a private address or a .local name with a port, like 192.168.1.10:4747',
  homeServerBackups: 'the name of a folder',
  homeServerFolder: 'the name of a folder',
  join: 'a pairing link',
  trustedProxies: 'addresses or ranges, like 10.0.0.1 or 10.0.0.0/8',
  metricsToken: 'a token of at least 16 characters',
  uploadLimit: 'a whole number of bytes from 1',
  deviceName: 'a name of 1 to 200 characters',
  modelsDir: 'the name of a folder',
  modelsHub: 'an address without a path, like https://huggingface.co',
  databaseUrl: 'an address like postgresql://vivim@db.example.org/vivim',
  databaseReplicaUrl: 'an address like postgresql://vivim@replica.example.org/vivim',
  masterKeyFile: 'the name of a file',
  redisUrl: 'an address like redis://cache.example.org:6379',
  clusterListen: 'one address of this machine with a port, like 10.0.0.5:4749',
  blobsDirectory: 'the name of a folder',
  s3Url: 'an address like https://s3.example.org/bucket',
  s3Region: 'a region, like eu-central-1',
  s3Credentials: 'ACCESS_KEY_ID:SECRET_ACCESS_KEY',
  leaseSeconds: 'a whole number from 1 to 600',
  idleSeconds: 'a whole number from 1',
  network: 'off, lan or internet',
  roles: 'pds, relay, edge, pds,relay or relay,edge',
  p2pListen: 'multiaddrs, like /ip4/0.0.0.0/tcp/4748',
  p2pAnnounce: 'up to 4 multiaddrs, like /dns/relay.example.org/tcp/4748',
  bootstrap: 'multiaddrs with a peer id, like /ip4/192.168.1.5/tcp/4748/p2p/12D3KooW…',
  relays: 'up to 4 multiaddrs with a peer id, like /dns/relay.example.org/tcp/4748/p2p/12D3KooW…',
  stunServers: 'up to 4 hosts with a port, like stun.example.org:3478',
  turnServers: 'up to 4 URLs, like turn:turn.example.org:3478',
  turnSecret: 'a secret of at least 16 characters',
  publicStun: 'true or false',
  portMapping: 'true or false',
  helpFriends: 'true or false',
  declinedHelpers: 'up to 256 peer ids, like 12D3KooW…',
  ipfs: 'true or false',
  ipfsBootstrap: 'multiaddrs with a peer id',
  listed: 'true or false',
  mail: 'true or false',
  mailRelays: 'up to 8 host names in lower case, like chat.example.org',
  defaultMailRelays: 'up to 64 host names in lower case, like chat.example.org',
  mailDailyBytes: 'a whole number of bytes from 65536',
  tunnel: 'an object like {"provider":"relay"}',
  acmeDirectory: 'the HTTPS URL of an ACME directory',
  torOnly: 'true or false',
  torSocks: 'an IPv4 address and a port, like 127.0.0.1:9050',
  i2pSocks: 'an IPv4 address and a port, like 127.0.0.1:4447',
  ingressDomain: 'a domain in lower case, like relay.example.org',
  ingressHost: 'an address of this machine',
  ingressPort: 'a whole number from 0 to 65535',
  ingressPublicPort: 'a whole number from 1 to 65535',
  ingressNames: 'entries like alice.example.org=12D3KooW…',
  relayAllow: 'peer ids, like 12D3KooW…',
  relayDirectory: 'true or false',
  stunPort: 'a whole number from 1 to 65535',
  mailboxBytes: 'a whole number of bytes from 16384',
  mailboxTotalBytes: 'a whole number of bytes',
  mailboxDays: 'a whole number from 1 to 30',
  edgeOrigin: 'an address without a path, like https://vivim.example.org',
  edgeAuthors: 'DIDs, like did:key:z6Mk…',
  edgeCacheBytes: 'a whole number of bytes from 65536',
  edgeStaleHours: 'a whole number from 0 to 720',
  allowLoopbackPeers: 'true or false',
  directories: 'up to 8 addresses without a path, like https://relay.example.org',
  rateLimit: 'a whole number from 1',
  userRateLimit: 'a whole number from 1',
  logRequests: 'true or false',
}
/** Never printed, and never accepted on the command line, which other users can read. */
export const secretSettings: ReadonlySet<string> = new Set<keyof Settings>(['s3Credentials', 'turnSecret', 'metricsToken'])

/** Returns an error message for an invalid setting, otherwise undefined. */
export function validateSetting(key: string, value: unknown): string | undefined {
  const known = Object.keys(settings.shape).find((one): one is keyof Settings => one === key)
  if (!known) return `There is no setting “${key.slice(0, 40)}”; there are: ${Object.keys(settings.shape).join(', ')}.`
  if (settings.shape[known].safeParse(value).success) return undefined
  const given = secretSettings.has(key)
    ? ''
    : `, not “${(typeof value === 'string' ? withoutPassword(value) : JSON.stringify(value)).slice(0, 60)}”`
  return `${key} takes ${settingExpectations[known]}${given}.`
}

export interface Config extends Settings {
  readonly dataDirectory: string
  /** For sockets whose path would be too long in the data directory. */
  readonly shortDirectory: string
  /** Holds a generated passphrase, away from the data directory. */
  readonly configDirectory: string
  readonly platform: NodeJS.Platform
  /** The systemd credentials directory, if any. */
  readonly credentialsDirectory: string | undefined
  readonly deviceName: string
  readonly deviceKind: 'desktop' | 'server'
  /** Files in a container are usually lost when the container is removed. */
  readonly isInContainer: boolean
  readonly version: string
  readonly agentFolders: AgentFolders
  /** The words that start the `vivim` command, with absolute paths. */
  readonly cliCommand: readonly string[]
  readonly cliProblem?: ReturnType<typeof cliProblem>
  /** Local folders with importable files. */
  readonly places: ImportLocations
  /** HTTPS_PROXY and NO_PROXY. A function, so that a printed configuration never shows the proxy's password. */
  forwardProxy(): { httpsProxy: string | undefined; noProxy: string | undefined }
}

/** The environment variable of a setting, such as `VIVIM_PUBLIC_URL`. A secret's variable names a file. */
export const variableOf = (key: string): string =>
  `VIVIM_${key.replaceAll(/[A-Z]/g, '_$&').toUpperCase()}${secretSettings.has(key) ? '_FILE' : ''}`

/** Reads text as the type that the setting accepts: a string, JSON or a comma-separated list. Invalid text is returned as is. */
export function settingFromText(key: string, text: string): unknown {
  const list = text.split(',').flatMap((item) => item.trim() || [])
  const readings: unknown[] = [text, list]
  try {
    readings.splice(1, 0, JSON.parse(text))
  } catch {
    // Not a boolean, number or JSON value.
  }
  return readings.find((value) => validateSetting(key, value) === undefined) ?? text
}

/** Settings given as variables. An empty variable counts as unset. Error: `bad-request`. */
function environmentSettings(env: Environment): Record<string, unknown> {
  const found: Record<string, unknown> = {}
  for (const key of Object.keys(settings.shape)) {
    const name = variableOf(key)
    const secret = secretSettings.has(key)
    if (secret && env[name.replace(/_FILE$/, '')])
      throw new VivimError('bad-request', `${key} is a secret. Put it in a file and set ${name} to the file’s path.`)
    const text = env[name]
    // Kubernetes sets VIVIM_PORT=tcp://… in every pod if a service is named "vivim".
    if (!text || (name.endsWith('_PORT') && /^(tcp|udp):\/\//.test(text))) continue
    found[key] = settingFromText(key, secret ? readSecret(name, text) : text)
    const fault = validateSetting(key, found[key])
    if (fault) throw new VivimError('bad-request', `In ${name}: ${fault}`)
  }
  return found
}

function readSecret(variable: string, path: string): string {
  try {
    return readFileSync(path, 'utf8').trim()
  } catch (cause) {
    throw new VivimError('bad-request', `The file named by ${variable} cannot be read.`, { cause })
  }
}

/** Precedence: options, then variables, then the settings file, then defaults. Error: `bad-request` for an invalid setting. */
export function readConfig(
  options: Partial<Record<keyof Settings, unknown>> & { data?: string; desktop?: boolean; version?: string },
  env: Environment = process.env,
  platform = process.platform,
): Config {
  const { data, desktop, version, ...given } = options
  const dataDirectory = dataDirectoryOf(data, env, platform)
  if (statSync(dataDirectory, { throwIfNoEntry: false })?.isDirectory() === false)
    throw new VivimError('bad-request', `The data directory must be a directory, and “${dataDirectory}” is not one.`)
  const wished = { ...environmentSettings(env), ...dropUndefined(given) }
  const kept = readSettings(dataDirectory)
  for (const [key, value] of Object.entries({ ...kept, ...wished })) {
    const fault = validateSetting(key, value)
    if (fault)
      throw new VivimError('bad-request', Object.hasOwn(wished, key) ? fault : `In ${settingsFile(dataDirectory)}: ${fault}`)
  }
  const chosen = { ...kept, ...wished }
  const parsed = settings.parse({ ...homeServerDefaults(chosen['homeServer'], dataDirectory), ...chosen })
  if (parsed.databaseUrl !== undefined && (parsed.homeServer ?? parsed.join) !== undefined)
    throw new VivimError('bad-request', 'homeServer and join are for a single node, not for a cluster.')
  if ((parsed.tlsCert === undefined) !== (parsed.tlsKey === undefined))
    throw new VivimError('bad-request', 'A certificate needs its key: give both tlsCert and tlsKey, or neither.')
  if (parsed.s3Url !== undefined && parsed.s3Credentials === undefined)
    throw new VivimError('bad-request', 's3Url needs an access key: set VIVIM_S3_CREDENTIALS_FILE.')
  return {
    ...parsed,
    siteUrl: parseSiteUrl(parsed.siteUrl ?? '') ?? builtSiteUrl,
    dataDirectory,
    shortDirectory: shortDirectoryOf(env),
    configDirectory: configDirectory(env, platform),
    platform,
    credentialsDirectory: env.CREDENTIALS_DIRECTORY,
    deviceName: parsed.deviceName ?? hostname(),
    deviceKind: desktop ? 'desktop' : 'server',
    isInContainer: Boolean(env.container || env.KUBERNETES_SERVICE_HOST),
    version: version ?? '0.11.0',
    agentFolders: agentFolders(env, platform),
    cliCommand: cliCommand(env),
    cliProblem: cliProblem(env),
    places: importLocations(env),
    forwardProxy: () => ({ httpsProxy: (env.https_proxy || env.HTTPS_PROXY)?.trim(), noProxy: env.no_proxy || env.NO_PROXY }),
  }
}

/** Reads the settings file; empty if it is missing. Error: `bad-request`. */
export function readSettings(dataDirectory: string): Record<string, unknown> {
  let text: string
  try {
    text = readFileSync(settingsFile(dataDirectory), 'utf8')
  } catch {
    return {}
  }
  try {
    return z.record(z.string(), z.unknown()).parse(JSON.parse(text))
  } catch (cause) {
    throw new VivimError('bad-request', `${settingsFile(dataDirectory)} is not a JSON object.`, { cause })
  }
}

function configDirectory(env: Environment, platform: NodeJS.Platform): string {
  if (platform === 'darwin') return join(homedir(), 'Library', 'Preferences', 'vivim')
  if (platform === 'win32') return join(env.LOCALAPPDATA ?? join(homedir(), 'AppData', 'Local'), 'vivim')
  return join(withoutSnapFolders(env).XDG_CONFIG_HOME ?? join(homedir(), '.config'), 'vivim')
}
const dropUndefined = (all: Record<string, unknown>): Record<string, unknown> =>
  Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined))
