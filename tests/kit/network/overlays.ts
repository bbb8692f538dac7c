/** Private Tor and I2P networks on hosts of a test internet, which has no route out. */
import { createHash } from 'node:crypto'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Host, Internet } from './internet.ts'
import { eventually } from './peers.ts'
import { run } from './public-web.ts'

const lines = (...all: string[]): string => `${all.join('\n')}\n`

/** Starts directory authorities that are also the relays. `torrc` joins a client to them. */
export async function torNetwork(host: Host) {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-tor-'))
  const tor = (config: string, ...args: string[]) => ['tor', '--defaults-torrc', '/dev/null', '-f', config, ...args]
  const relays = await Promise.all(
    [0, 1, 2, 3].map(async (index) => {
      const [name, directory] = [`relay${index}`, join(folder, `${index}`)]
      const [orPort, dirPort, keys] = [5000 + index, 7000 + index, join(directory, 'keys')]
      await mkdir(keys, { recursive: true, mode: 0o700 })
      const own = lines(`DataDirectory ${directory}`, `Nickname ${name}`, `Address ${host.address}`, `ORPort ${orPort} IPv4Only`)
      const config = join(directory, 'torrc')
      await writeFile(config, own)
      const files = [
        '-i',
        `${keys}/authority_identity_key`,
        '-s',
        `${keys}/authority_signing_key`,
        '-c',
        `${keys}/authority_certificate`,
      ]
      await run(['tor-gencert', '--create-identity-key', '--passphrase-fd', '0', ...files], '\n')
      await run(host.place(tor(config, '--list-fingerprint')))
      const v3ident = /^fingerprint (\w+)/m.exec(await readFile(`${keys}/authority_certificate`, 'utf8'))?.[1]
      const fingerprint = (await readFile(join(directory, 'fingerprint'), 'utf8')).trim().split(' ')[1]
      const authority = `DirAuthority ${name} orport=${orPort} no-v2 v3ident=${v3ident} ${host.address}:${dirPort} ${fingerprint}`
      return { config, authority, own: own + lines(`DirPort ${dirPort}`) }
    }),
  )
  const common = lines('TestingTorNetwork 1', 'PathsNeededToBuildCircuits 0.25', ...relays.map(({ authority }) => authority))
  const voting = lines(
    ...['AuthoritativeDirectory 1', 'V3AuthoritativeDirectory 1', 'ContactInfo none', 'SocksPort 0', 'AssumeReachable 1'],
    ...['V3AuthVotingInterval 20', 'V3AuthVoteDelay 4', 'V3AuthDistDelay 4', 'ExitRelay 0'],
    ...['TestingV3AuthInitialVotingInterval 20', 'TestingV3AuthInitialVoteDelay 4', 'TestingV3AuthInitialDistDelay 4'],
    ...['TestingDirAuthVoteGuard *', 'TestingDirAuthVoteHSDir *', `Log notice file ${folder}/log`],
  )
  for (const { config, own } of relays) {
    await writeFile(config, own + common + voting)
    host.start(tor(config))
  }
  return {
    // Vanguards need more relays than this network has.
    torrc: common + lines('VanguardsLiteEnabled 0', 'UseEntryGuards 0'),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true, maxRetries: 5 }),
  }
}

/**
 * Starts three floodfill routers, each on its own host. `join` prepares another router's directory.
 *
 * When two routers dial each other at once, i2pd cancels one attempt, marks that peer unreachable and drops messages to it for
 * up to a minute. So the routers start one after another, and each knows only the earlier ones.
 */
export async function i2pNetwork(internet: Internet) {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-i2p-'))
  const infos: Buffer[] = []
  async function prepare(host: Host, directory: string, floodfill = false): Promise<void> {
    await mkdir(directory, { recursive: true })
    await writeFile(
      join(directory, 'i2pd.conf'),
      lines(
        ...['netid = 77', `host = ${host.address}`, 'port = 17000', 'nat = false', 'bandwidth = X', `floodfill = ${floodfill}`],
        ...['[ssu2]', 'enabled = false', '[reseed]', 'threshold = 0', 'urls ='],
        ...['exploratory', 'socksproxy'].flatMap((pool) => [`[${pool}]`, 'inbound.length = 1', 'outbound.length = 1']),
      ),
    )
    for (const info of infos) {
      // A router is named after the hash of its 391-byte identity, in I2P's base64.
      const name = createHash('sha256').update(info.subarray(0, 391)).digest('base64').replaceAll('+', '-').replaceAll('/', '~')
      await mkdir(join(directory, 'netDb', `r${name[0]}`), { recursive: true })
      await writeFile(join(directory, 'netDb', `r${name[0]}`, `routerInfo-${name}.dat`), info)
    }
  }
  const off = ['http', 'httpproxy', 'socksproxy', 'sam', 'upnp', 'addressbook'].map((service) => `--${service}.enabled=false`)
  for (const index of [0, 1, 2]) {
    const [host, directory] = [internet.publicHost(), join(folder, `${index}`)]
    await prepare(host, directory, true)
    host.start(['i2pd', `--datadir=${directory}`, `--conf=${directory}/i2pd.conf`, '--tunconf=/dev/null', ...off])
    // It listens, and has a connection to each earlier router.
    await eventually(() => host.sockets().filter((line) => line.includes(':17000 ')).length).toBeGreaterThan(index)
    infos.push(await readFile(join(directory, 'router.info')))
  }
  return { join: prepare, [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true, maxRetries: 5 }) }
}
