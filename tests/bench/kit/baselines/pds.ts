/** Installs Bluesky's PDS outside the lockfile and starts it with one account. It has no crawlers, app view or telemetry. */
import { type ChildProcess, execSync, fork } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { freePort } from '../../../../resources/cluster/service.ts'
import { exists } from '../exports.ts'
import { say } from '../figures.ts'
import type { Request } from '../load.ts'
import { ended } from '../served.ts'

export const pdsVersion = '0.7.3'
const manifest = {
  private: true,
  dependencies: { '@atproto/pds': pdsVersion, '@did-plc/server': '0.0.1', 'better-sqlite3': '13.3.0' },
  // Our SQLite version, which ships prebuilt, so no install script has to run.
  overrides: { 'better-sqlite3': '$better-sqlite3' },
}
const installFolder = join(import.meta.dirname, `../../../../node_modules/.cache/vivim/pds-${pdsVersion}`)

export interface Pds extends AsyncDisposable {
  origin: string
  pid: number
  token: string
  did: string
  /** Stops the server and starts it on the same data. Returns the milliseconds that the start took. */
  restart(): Promise<number>
  /** The request that lists the newest 50 posts. */
  list: string
}

const collection = 'app.bsky.feed.post'

export const pdsPost = ({ did: repo }: Pds, text: string): Request => ({
  path: '/xrpc/com.atproto.repo.createRecord',
  json: JSON.stringify({ repo, collection, record: { $type: collection, text, createdAt: new Date() } }),
})

async function install(): Promise<void> {
  const marker = join(installFolder, 'installed')
  if (await exists(marker)) return
  say(`Installing @atproto/pds ${pdsVersion} (about 400 MB, once) …`)
  await mkdir(installFolder, { recursive: true })
  await writeFile(join(installFolder, 'package.json'), JSON.stringify(manifest))
  execSync('npm install --prefix . --ignore-scripts --no-audit --no-fund --loglevel error', {
    cwd: installFolder,
    stdio: ['ignore', 2, 2],
  })
  await writeFile(marker, '')
}

/** The child inherits no environment, so it cannot pick up a proxy or a telemetry endpoint. */
function start(which: 'pds' | 'plc', env: Record<string, string>): Promise<ChildProcess> {
  const child = fork(join(import.meta.dirname, 'pds.child.ts'), [installFolder, which], {
    env: { NODE_ENV: 'production', MALLOC_ARENA_MAX: '2', ...env },
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  })
  return new Promise((resolve, reject) => {
    child.once('message', () => resolve(child))
    child.once('exit', (code) => reject(new Error(`The ${which} process exited with ${code}.`)))
  })
}

/** Stores its data in `folder`. */
export async function startPds(folder: string): Promise<Pds> {
  await install()
  await mkdir(join(folder, 'blobs'), { recursive: true })
  await using running = new AsyncDisposableStack()
  const secret = (): string => randomBytes(32).toString('hex')
  const plcPort = String(await freePort())
  running.adopt(await start('plc', { PORT: plcPort }), ended)
  const port = String(await freePort())
  const settings = {
    PDS_PORT: port,
    PDS_HOSTNAME: 'pds.test',
    PDS_INVITE_REQUIRED: 'false',
    PDS_DATA_DIRECTORY: folder,
    PDS_BLOBSTORE_DISK_LOCATION: join(folder, 'blobs'),
    PDS_DID_PLC_URL: `http://127.0.0.1:${plcPort}`,
    PDS_PLC_ROTATION_KEY_K256_PRIVATE_KEY_HEX: secret(),
    PDS_ADMIN_PASSWORD: secret(),
    PDS_JWT_SECRET: secret(),
  }
  let pds = await start('pds', settings)
  running.defer(() => ended(pds))
  const origin = `http://127.0.0.1:${port}`
  const response = await fetch(`${origin}/xrpc/com.atproto.server.createAccount`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ handle: 'bench.pds.test', email: 'bench@example.com', password: secret() }),
  })
  if (!response.ok) throw new Error(`The PDS refused the account: ${await response.text()}`)
  const { did, accessJwt } = z.object({ did: z.string(), accessJwt: z.string() }).parse(await response.json())
  const started = running.move()
  const list = `/xrpc/com.atproto.repo.listRecords?repo=${did}&collection=${collection}&limit=50`
  return {
    origin,
    get pid() {
      return pds.pid ?? 0
    },
    token: accessJwt,
    did,
    list,
    async restart() {
      await ended(pds)
      const before = performance.now()
      pds = await start('pds', settings)
      return performance.now() - before
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  }
}
