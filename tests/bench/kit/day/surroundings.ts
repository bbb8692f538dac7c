/** What a benchmark needs to start a connected node on a copy of an account. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cp, rm } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { changeSettings } from '../../../../node-core/config/change-settings.ts'
import { mailAuthority, type TestRelay } from '../../../kit/mail/relay.ts'
import { runFolder } from '../exports.ts'
import { type Account, portOf, USER_PORT } from './account.ts'

export const serveOptions = ['--port', String(USER_PORT), '--allow-loopback-peers']

/** A connected node announces itself on the local network, so the benchmark runs again in a namespace that has only loopback. */
export function restartInNamespace(): never {
  const command = [process.execPath, ...process.argv.slice(1), '--in-namespace']
  const { status, error } = spawnSync('unshare', ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', '-', ...command], {
    stdio: 'inherit',
  })
  if (error) throw error
  process.exit(status ?? 1)
}

/** Nodes look for agents' sessions in the home folder, so they get an empty one. They also trust the test relays. */
export async function prepareEnvironment(cleanup: AsyncDisposableStack): Promise<void> {
  process.env['HOME'] = cleanup.adopt(await runFolder('home'), (path) => rm(path, { recursive: true, force: true }))
  process.env['NODE_EXTRA_CA_CERTS'] = (await mailAuthority()).file
}

/** A computer that is off does not refuse a connection: it never answers. */
export async function silenceContacts(count: number): Promise<void> {
  for (let n = 0; n < count; n++) {
    const silent = createServer((socket) => socket.on('error', () => {}).resume())
    await once(silent.unref().listen(portOf(n), '127.0.0.1'), 'listening')
  }
}

/** With `relay`, the copy is connected to the internet and has its mailbox there. */
export async function copyOf({ folder }: Account, cleanup: AsyncDisposableStack, relay?: TestRelay): Promise<string> {
  const copy = cleanup.adopt(await runFolder('day'), (path) => rm(path, { recursive: true, force: true }))
  await cp(folder, copy, { recursive: true })
  if (relay) {
    const settings = { network: 'internet', portMapping: false, mail: true, mailRelays: [relay.name], defaultMailRelays: [] }
    await changeSettings(join(copy, 'data'), settings)
  }
  // The node's first commit would otherwise wait for the whole copy to reach the disk.
  spawnSync('sync', ['--file-system', copy])
  return copy
}
