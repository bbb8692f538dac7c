/**
 * Handlers for `contract/api/damage.ts`.
 * Invariant: a repair only adds parts that match their signed hashes, or imports again. Each part is one transaction.
 */
import { isAbsolute, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pathExists } from '../../adapters/optional-file.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Writer } from '../../base/writer.ts'
import type { damage } from '../../contract/api/damage.ts'
import { attempt } from '../../contract/attempt.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { AccountRef } from '../../library/conversations/index.ts'
import type { ImportJobs } from '../../library/imports/index.ts'
import { allDamage, damagedFiles, heldBy, openDamage, settlements } from '../../log/damage/rows.ts'
import { openChunk } from '../../log/encoding/chunk.ts'
import type { Blobs } from '../../ports/blobs.ts'
import { createLock } from '../../util/lock.ts'
import type { DamageChecks } from './checks.ts'

export interface WantedParts {
  chunks: Uint8Array[]
  /** Positions in the log. */
  events: number[]
  files: BlobId[]
}
export type FoundPart =
  { chunk: Uint8Array } | { position: number; envelope: Uint8Array } | { file: BlobId; bytes: AsyncIterable<Uint8Array> }
export interface BackupSearch {
  account: Did
  path: string
  phrase: string
  /** What is still damaged. */
  wanted(): Promise<WantedParts>
  signal: AbortSignal
}

interface RepairDeps {
  checks: DamageChecks
  writer: Pick<Writer, 'acceptDamage' | 'refill' | 'restoreEvent'>
  blobs: Blobs
  jobs: Pick<ImportJobs, 'changed' | 'get' | 'openPaths'>
  searchBackups(search: BackupSearch): AsyncIterable<FoundPart>
  /** Syncs now. Resolves to whether another computer may be sending parts. */
  askComputers(account: number, signal: AbortSignal): Promise<boolean>
  /** Deletes the damaged database files that were kept, and what an interrupted repair unpacked. */
  removeLeftovers(): Promise<void>
}

/** How long another computer may take for the next part. Later ones still arrive in the background. */
const PEER_WAIT = { polls: 50, everyMs: 100 } as const

const selectChunks = `SELECT k.digest, g.bytes FROM damage g JOIN chunk k ON k.account = g.account AND k.id = g.place
  WHERE g.account = ? AND g.kind = 'chunk' AND g.settled <> ${settlements.replaced}`

export function repairHandlers(
  { accountOf, accounts, keysOf, reader }: ContextWith<'accountOf' | 'accounts' | 'keysOf' | 'reader'>,
  { checks, writer, blobs, jobs, ...deps }: RepairDeps,
): Handlers<typeof damage> {
  const exclusive = createLock()
  const damagedChunks = (account: number) => reader.all<{ digest: Uint8Array; bytes: Uint8Array | null }>(selectChunks, [account])
  const countLost = async (account: number): Promise<number> =>
    (await allDamage(reader, account)).filter(({ kind, settled }) => kind !== 'index' && settled !== settlements.replaced).length

  async function wanted(account: number): Promise<WantedParts> {
    const rows = await allDamage(reader, account)
    return {
      chunks: (await damagedChunks(account)).map(({ digest }) => digest),
      events: rows.flatMap(({ kind, place }) => (kind === 'event' ? place : [])),
      files: [...(await damagedFiles(reader, account, keysOf(account)))],
    }
  }

  async function store(account: AccountRef, part: FoundPart): Promise<void> {
    if ('chunk' in part) await writer.refill(account.id, [part.chunk])
    else if ('envelope' in part) await writer.restoreEvent(account.id, part.position, part.envelope)
    else {
      // A file is stored under the hash of its content, so a wrong one replaces nothing.
      await blobs.put(account.did, part.bytes).catch(ignoreErrors('blob-not-found', 'storage-corrupt'))
      await checks.checkFile(account, part.file)
    }
  }

  /** The fault may have been in memory or a cable, not on the disk. */
  async function fromKeptBytes(account: AccountRef): Promise<void> {
    for (const { digest, bytes } of await damagedChunks(account.id)) {
      const chunk = bytes && attempt(() => openChunk(account.id, digest, bytes, keysOf(account.id).sealer))
      if (chunk) await store(account, { chunk })
    }
  }

  async function fromComputers({ id }: AccountRef, signal: AbortSignal): Promise<void> {
    let left = await countLost(id)
    if (left === 0 || !(await deps.askComputers(id, signal))) return
    for (let polls = 0; left > 0 && polls < PEER_WAIT.polls; polls++) {
      await setTimeout(PEER_WAIT.everyMs, undefined, { signal })
      const now = await countLost(id)
      if (now < left) polls = 0
      left = now
    }
  }

  /** A chunk's hash covers random bytes that the source lacks, so its conversation is imported again instead. */
  async function fromSourceFiles(account: AccountRef, signal: AbortSignal): Promise<void> {
    const tried = new Set<string>()
    for (;;) {
      const rows = await openDamage(reader, account.id)
      const next = rows
        .flatMap((row) => heldBy(account.id, keysOf(account.id), row).imports ?? [])
        .find((id) => !tried.has(id.toHex()))
      if (!next) return
      tried.add(next.toHex())
      const { record } = (await jobs.get(account, next).catch(ignoreErrors('not-found'))) ?? {}
      if (!record) continue
      const { name, within, answer } = record
      const paths: string[] = []
      for (const path of record.paths) if (await pathExists(resolve(within ?? '', path))) paths.push(path)
      if (paths.length === 0) continue
      const { id } = await jobs.openPaths(account, name, paths, {
        answer,
        repair: 'damage',
        ...(within !== undefined && { within }),
      })
      while (await jobs.changed(id, signal));
      for (const file of (await wanted(account.id)).files) await checks.checkFile(account, file)
      await checks.settle(account)
    }
  }

  return {
    'damage.list': (_, { account }) => checks.list(accountOf(account)),
    'damage.repair': ({ backup }, { account: did, signal }) =>
      exclusive(async () => {
        if (backup && !isAbsolute(backup.path)) throw new VivimError('bad-request', 'path: must be absolute.')
        const account = accountOf(did)
        const pages = await checks.checkPages()
        const isRebuilt = await checks.check(account, { withSignatures: true })
        await checks.markChecked(account)
        const before = await countLost(account.id)
        await fromKeptBytes(account)
        if (backup)
          for await (const part of deps.searchBackups({ ...backup, account: did, wanted: () => wanted(account.id), signal }))
            await store(account, part)
        await fromComputers(account, signal)
        await fromSourceFiles(account, signal)
        if (before > 0) await checks.check(account)
        if (!(await Promise.all(accounts().map(({ id }) => countLost(id)))).some(Boolean)) await deps.removeLeftovers()
        const repaired = before > 0 ? Math.max(0, before - (await countLost(account.id))) : Number(isRebuilt || pages.length > 0)
        return { ...(await checks.list(account)), repaired }
      }),
    'damage.accept': ({ total }, { account: did }) =>
      exclusive(async () => {
        const account = accountOf(did)
        if ((await checks.list(account)).total !== total) throw new VivimError('conflict')
        await writer.acceptDamage(account.id)
        await checks.settle(account)
        return await checks.list(account)
      }),
  }
}
