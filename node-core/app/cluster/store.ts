/** The parts of a store that are different in a cluster: its keys, its leases, and how it gets its first account. */

import { createSecretKey, hkdfSync } from 'node:crypto'
import { mkdir, readFile } from 'node:fs/promises'
import { Counter } from '@prometheus-io/client'
import { type AccountDeps, type AccountRow, createAccount } from '../../account/identity/accounts.ts'
import { openNodeKey } from '../../account/sign-ins/node-key.ts'
import { openPostgresKeychain } from '../../adapters/keychain-postgres/keychain.ts'
import { openLeases } from '../../adapters/storage-postgres/leases.ts'
import { PostgresReader } from '../../adapters/storage-postgres/reader.ts'
import { withReplica } from '../../adapters/storage-postgres/replica.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import type { Config } from '../../config/config.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { CleanupStack } from '../cleanup.ts'
import type { SharedStore } from '../storage/database.ts'
import { blobsDirectory } from '../storage/files.ts'
import type { WriterThread } from '../workers/writer.ts'
import { createAliases } from './aliases.ts'
import { joinCluster } from './membership.ts'
import { assertSharedFiles } from './shared-files.ts'
import { recordWakeup } from './wakeups.ts'

const MIN_MASTER_KEY_BYTES = 32

async function readMasterKey(file: string | undefined): Promise<Buffer> {
  if (file === undefined) throw new VivimError('bad-request', 'A database URL needs a master key: give --master-key-file.')
  const bytes = await readFile(file).catch((cause: unknown) => {
    throw new VivimError('bad-request', `The master key file “${file}” cannot be read.`, { cause })
  })
  // Editors and secret stores differ in whether they keep a final newline.
  const key = Buffer.from(bytes.toString('latin1').replace(/[\r\n]+$/, ''), 'latin1')
  if (key.length < MIN_MASTER_KEY_BYTES)
    throw new VivimError('bad-request', 'The master key must have at least 32 bytes. “openssl rand -hex 32” makes one.')
  return key
}

/** Checks the settings before anything connects. Error: `bad-request`. */
export async function prepareCluster(config: Config, url: string, random: RandomBytes) {
  if ((config.network ?? 'off') !== 'off' || config.p2pListen.length > 0 || config.roles.includes('relay'))
    throw new VivimError('bad-request', 'A cluster is reached over HTTPS only. Run a relay as a separate process.')
  if (config.tunnel || config.torOnly) throw new VivimError('bad-request', 'A cluster cannot use a tunnel or Tor.')
  if (config.localTls) throw new VivimError('bad-request', 'A cluster cannot use localTls. End TLS at its proxy.')
  const master = await readMasterKey(config.masterKeyFile)
  await mkdir(config.dataDirectory, { recursive: true, mode: 0o700 })
  const derive = (purpose: string): Buffer => Buffer.from(hkdfSync('sha256', master, '', `vivim/v1/cluster/${purpose}`, 32))
  const [, accessKeyId = '', secretAccessKey = ''] = /^(.*?):(.*)$/.exec(config.s3Credentials ?? '') ?? []
  const shared: SharedStore = {
    url,
    holder: random(16).toHex(),
    leaseMs: config.leaseSeconds * 1000,
    blobs: config.blobsDirectory ?? blobsDirectory(config.dataDirectory),
    bucket: config.s3Url === undefined ? undefined : { url: config.s3Url, region: config.s3Region, accessKeyId, secretAccessKey },
  }
  return { shared, connect: (deps: ConnectDeps) => connect(config, shared, derive, deps) }
}

interface ConnectDeps {
  writer: WriterThread
  clock: Clock
  random: RandomBytes
  after(milliseconds: number, run: () => void): () => void
  onError(error: unknown, task?: string): void
  closing: CleanupStack
}
export type ClusterStore = Awaited<ReturnType<typeof connect>>

async function connect(config: Config, shared: SharedStore, derive: (purpose: string) => Buffer, deps: ConnectDeps) {
  const { writer, clock, random, closing } = deps
  const open = <T extends AsyncDisposable>(resource: T): T => {
    closing.push(async () => await resource[Symbol.asyncDispose]())
    return resource
  }
  const primary = open(new PostgresReader(shared.url))
  const replicaReads = new Counter({ name: 'vivim_replica_reads_total', help: 'Statements run on a replica.', registers: [] })
  const replica =
    config.databaseReplicaUrl === undefined
      ? undefined
      : withReplica(primary, open(new PostgresReader(config.databaseReplicaUrl)), () => replicaReads.inc())
  const key = createSecretKey(derive('keychain'))
  const keychain = await openPostgresKeychain({ reader: primary, write: (queries) => writer.write(queries), key, random })
  // A coordinator's replica can be up to date while a worker's is not.
  if (replica && primary.workers.distributed)
    throw new VivimError('bad-request', 'A cluster on Citus cannot use databaseReplicaUrl.')
  const leases = open(openLeases(shared))
  const membership = await joinCluster({
    ...deps,
    leases,
    leaseMs: shared.leaseMs,
    resume: (accounts) => writer.resume(accounts),
  })
  closing.push(() => membership.leave())

  return {
    shared,
    primary,
    keychain,
    leases,
    membership,
    replica,
    replicaReads,
    reader: replica ?? primary,
    aliases: createAliases(primary, writer, clock),
    /** Gives up a closed account. If its worker is away, it is opened again later, because it may have deliveries left. */
    async release(account: number): Promise<void> {
      try {
        await recordWakeup(primary, writer, account)
        await leases.release(account)
      } catch (error) {
        await leases.abandon(account)
        if (!isVivimError(error, 'unavailable')) throw error
      }
    },
    /** Authenticates and encrypts traffic between the processes. */
    linkKey: derive('link'),
    /** Finds the first account, or creates it together with the node key. Only a new account is opened. */
    bootstrap: (accounts: AccountDeps) =>
      leases.exclusively(async () => {
        await assertSharedFiles(shared, keychain, random).catch((error: unknown) => {
          // Most requests need no file, so a process also starts while S3 is away.
          if (!shared.bucket || !isVivimError(error, 'unavailable')) throw error
          deps.onError(error, 'checking the shared files')
        })
        const row = await primary.get<AccountRow>('SELECT id, did, device, recovery FROM account ORDER BY id LIMIT 1')
        const opened: OpenAccount[] = row ? [] : [await createAccount(accounts)]
        const first = row ?? opened[0]
        if (first) await openNodeKey(keychain, first.device, random)
        return { opened, first, missing: [] }
      }),
  }
}
