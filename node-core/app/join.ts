/**
 * Copies an account from another node into an empty data directory. No node is running yet, so this file wires up its own
 * dependencies. An interrupted join resumes, and the store cannot be used until the join completes.
 */
import { createHmac, hash } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { listDevices } from '../account/devices/listing.ts'
import { type AccountDeps, openAccounts } from '../account/identity/accounts.ts'
import { keychainEntryName } from '../account/identity/bundle.ts'
import {
  beginJoin,
  type FreshKeys,
  finishJoin,
  freshKeys,
  type JoinDetails,
  unfinishedJoin,
} from '../account/identity/join-account.ts'
import { createKeyring } from '../account/identity/keyring.ts'
import { timesOf } from '../account/sync/clocks.ts'
import { createBackfiller } from '../account/sync/fill.ts'
import { type PairingTarget, reachDirectly } from '../account/sync/nodes/handlers.ts'
import { dropNode, type KnownNode, parseNodeAddress, putNode, readNodes } from '../account/sync/nodes/known-nodes.ts'
import { awaitConfirmation, type Claimed, claimPairing, fetchBackupKey } from '../account/sync/nodes/pairing.ts'
import { syncOnce, unknownPeer } from '../account/sync/outbound.ts'
import { syncPeer } from '../account/sync/peer.ts'
import { peerTokens } from '../account/sync/peer-session.ts'
import { clockOf, readFirst, readLogSnapshot } from '../account/sync/read.ts'
import { openSqliteStorage } from '../adapters/storage-sqlite/storage.ts'
import type { ProxySettings } from '../adapters/web/proxies.ts'
import type { OpenAccount } from '../base/accounts.ts'
import type { Writer } from '../base/writer.ts'
import type { syncResponse } from '../contract/api/sync.ts'
import { isVivimError, VivimError } from '../contract/errors.ts'
import { eventTypes } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import { toBase32 } from '../contract/ids.ts'
import { fingerprintOf, isComputerLink } from '../contract/pairing.ts'
import { awaitedFiles } from '../library/conversations/files/awaited-files.ts'
import { decodeChunk } from '../log/encoding/chunk.ts'
import { parseEnvelope } from '../log/encoding/envelope.ts'
import { readAuthorityEvents } from '../log/stored-authority.ts'
import type { Details } from '../network/pairing/wire.ts'
import type { Blobs } from '../ports/blobs.ts'
import type { MailNetwork } from '../ports/mail.ts'
import type { LivePeerTransport, Peers } from '../ports/peer-transport.ts'
import type { KeysOf } from '../ports/sealer.ts'
import type { Migration, Reader } from '../ports/storage.ts'
import { joinPeers } from './network/join-peers.ts'
import { connectLike, copyFiles } from './pairing/first-copy.ts'
import { reachByMail } from './pairing/target.ts'
import { openBlobs, readWholeBlob } from './storage/files.ts'
import { createWriter } from './workers/writer-core.ts'

const COPY_PARTS = ['blobs', 'store.db-wal', 'store.db-shm', 'store.db']

export interface JoinDeps extends Pick<AccountDeps, 'keychain' | 'clock' | 'random' | 'device'> {
  migrations: readonly Migration[]
  /** Defaults to direct connections. */
  proxies?: ProxySettings
  /** For a `vivim://pair/…` link. The data directory `settingsIn` gets the settings that connect this computer. */
  mail?: { network: MailNetwork; settingsIn: string; silences?: readonly number[] }
  /** The directory holds nothing but copies, so a complete one in it is the result. */
  isStaging?: boolean
  /** For a home server: first fills the directory, which holds no store, from its backups. */
  restore?(approval: Approval): Promise<void>
  /** The last chance to fail, before the other node counts this one as paired. */
  beforeFinishing?(): Promise<void>
  wait(milliseconds: number, signal: AbortSignal): Promise<void>
  /** Asks the user to confirm the fingerprint of the other node's CA, which the system does not trust. */
  agree(fingerprint: string): Promise<boolean>
  /** Receives the device fingerprint that the user must confirm on the other node. */
  onFingerprint(fingerprint: string): void
  onApproved?(): void
  /** Receives the number of events downloaded so far. */
  onProgress(events: number): void
}
/** The data that a home server receives once the user has confirmed its restore. */
export interface Approval extends Omit<JoinDetails, 'recovery'> {
  keys: FreshKeys
  backupKey: Uint8Array
}
export interface JoinedAccount {
  did: Did
  /** Number of events downloaded. */
  events: number
  devices: Did[]
}
interface JoinRequest {
  url: string
  code: string | undefined
}
interface JoinContext extends JoinDeps {
  reader: Reader
  writer: Writer
  peers: Peers
  blobs: Blobs
  keysOf: KeysOf
}

/**
 * Returns undefined if the data directory already has an account.
 * Errors: `pairing-invalid`, `forbidden` (pairing rejected), `unavailable` (node unreachable), `store-locked`, keychain and
 * storage errors.
 */
export async function joinStore(
  directory: string,
  request: JoinRequest,
  parts: JoinDeps,
  signal: AbortSignal,
): Promise<JoinedAccount | undefined> {
  const { keychain, random } = parts
  // Every attempt uses the same keys until one succeeds, so an interruption adds no second device to the account.
  const entry = `joining:${hash('sha256', directory).slice(0, 32)}`
  async function seed(): Promise<Uint8Array> {
    const kept = (await keychain.get(entry)) ?? random(32)
    await keychain.set(entry, kept)
    return kept
  }
  async function attempt(): Promise<JoinedAccount | undefined> {
    if (!parts.restore) return await attemptJoin(directory, request, parts, seed, signal)
    await parts.restore(await approveRestore(request, parts, seed, signal))
    // The user has already confirmed the pairing, so the fingerprint is not shown again.
    return await attemptJoin(directory, request, { ...parts, onFingerprint() {} }, seed, signal)
  }
  const joined = await attempt().catch(async (error: unknown) => {
    // The unfinished copy belongs to another account, or its device was revoked meanwhile.
    if (!isVivimError(error, 'other-account', 'device-revoked')) throw error
    for (const name of COPY_PARTS) await rm(join(directory, name), { recursive: true, force: true })
    await keychain.delete(keychainEntryName(keysFrom(await seed()).device))
    if (error.code === 'device-revoked') await keychain.delete(entry)
    return await attempt()
  })
  if (joined) await keychain.delete(entry)
  return joined
}

function keysFrom(seed: Uint8Array): FreshKeys {
  let count = 0
  return freshKeys(() => new Uint8Array(createHmac('sha256', seed).update(`key ${count++}`).digest()))
}

async function approveRestore(
  request: JoinRequest,
  parts: JoinDeps,
  seed: () => Promise<Uint8Array>,
  signal: AbortSignal,
): Promise<Approval> {
  await using peers = joinPeers(request.url, parts.proxies)
  await using target = await reach({ ...parts, peers }, request, seed, signal)
  const keys = keysFrom(await seed())
  const { claimed, grant, transport } = await getApproval(parts, target, keys, undefined, signal)
  const [backupKey, successor] = await Promise.all([
    fetchBackupKey(target.peer, claimed, { ...keys, random: parts.random }, signal),
    fetchSuccessorCommitment(transport, signal),
  ])
  return { did: claimed.account, grant, successor, keys, backupKey }
}

async function attemptJoin(
  directory: string,
  request: JoinRequest,
  parts: JoinDeps,
  seed: () => Promise<Uint8Array>,
  signal: AbortSignal,
): Promise<JoinedAccount | undefined> {
  await using storage = await openSqliteStorage({ directory, migrations: parts.migrations })
  const keyring = createKeyring(parts.random)
  const blobs = await openBlobs(directory, (did) => keyring.get(did), parts.random)
  const core = createWriter({
    storage,
    clock: parts.clock,
    random: parts.random,
    readBlob: (owner, id) => readWholeBlob(blobs, owner, id),
    onCommit() {},
  })
  const writer: Writer = {
    ...core,
    async open(account) {
      keyring.open(account)
      await core.open(account)
    },
  }
  await using peers = joinPeers(request.url, parts.proxies)
  const context = { ...parts, peers, blobs, reader: storage, writer, keysOf: keyring.keysOf }
  const unfinished = await unfinishedJoin(context)
  if (!unfinished && (await storage.get('SELECT id FROM account LIMIT 1', []))) {
    const [complete] = parts.isStaging ? (await openAccounts(context)).opened : []
    return complete && (await describe(context, complete, 0))
  }
  const [known] = unfinished ? await readNodes(storage, withSealer(context, unfinished)) : []
  if (unfinished && known && !isComputerLink(request.url) && parseNodeAddress(request.url).url === known.url) {
    const peer = peers.at(known.url, known.authority)
    const who = { ...unfinished, account: unfinished.did, instance: known.instance }
    return await download(context, unfinished, peer.transport(peerTokens(peer, who, parts.clock, signal)), undefined, signal)
  }
  await using target = await reach(context, request, seed, signal)
  const { account, transport } = await pair(context, target, keysFrom(await seed()), unfinished, signal)
  return await download(context, account, transport, target.details?.(), signal)
}

const withSealer = ({ keysOf }: JoinContext, { id }: OpenAccount) => ({ id, sealer: keysOf(id).sealer })

async function reach(
  { mail, clock, random, peers, agree }: JoinDeps & { peers: Peers },
  request: JoinRequest,
  seed: () => Promise<Uint8Array>,
  signal: AbortSignal,
): Promise<PairingTarget & { details?(): Details }> {
  if (mail && isComputerLink(request.url))
    return await reachByMail(request.url, { ...mail, clock, random, seed: await seed(), isNew: true }, signal)
  let reached = await reachDirectly(peers, request, undefined, signal)
  if ('unknown' in reached && (await agree(reached.unknown)))
    reached = await reachDirectly(peers, request, reached.unknown, signal)
  if ('unknown' in reached) throw new VivimError('certificate-unknown', 'Nothing was changed.')
  return reached
}

/** Claims the pairing, and waits until the user has confirmed it. */
async function getApproval(
  parts: JoinDeps,
  { peer, secret }: PairingTarget,
  keys: FreshKeys,
  unfinished: OpenAccount | undefined,
  signal: AbortSignal,
): Promise<{ claimed: Claimed; grant: Uint8Array; transport: LivePeerTransport }> {
  const { clock, device } = parts
  const claimed = await claimPairing(peer, secret, { ...keys, ...device }, signal)
  const { account: did, instance } = claimed
  if (unfinished && (unfinished.did !== did || unfinished.device !== keys.device)) throw new VivimError('other-account')
  parts.onFingerprint(fingerprintOf(keys.device, Buffer.from(keys.encryption).toString('base64url')))
  const grant = await awaitConfirmation(peer, claimed, parts.wait, signal)
  parts.onApproved?.()
  const who = { account: did, device: keys.device, deviceKey: keys.deviceKey, instance }
  return { claimed, grant, transport: peer.transport(peerTokens(peer, who, clock, signal)) }
}

/** Pairs with the other node, and creates the local account rows unless an earlier attempt did. */
async function pair(
  parts: JoinContext,
  target: PairingTarget,
  keys: FreshKeys,
  unfinished: OpenAccount | undefined,
  signal: AbortSignal,
): Promise<{ account: OpenAccount; transport: LivePeerTransport }> {
  const { clock, random } = parts
  const { claimed, grant, transport } = await getApproval(parts, target, keys, unfinished, signal)
  const { account: did, instance } = claimed
  async function create(): Promise<OpenAccount> {
    const [recovery, successor] = await Promise.all([
      fetchRecoveryKey(transport, signal),
      fetchSuccessorCommitment(transport, signal),
    ])
    return await beginJoin(parts, { did, recovery, successor, grant }, keys)
  }
  const account = unfinished ?? (await create())
  const node: KnownNode = { ...target.address(), id: toBase32(random(16)), instance, added: clock.now() }
  const earlier = await readNodes(parts.reader, withSealer(parts, account))
  await parts.writer.write([...earlier.map(({ id }) => dropNode(account.id, id)), putNode(withSealer(parts, account), node)])
  return { account, transport }
}

/** Downloads all events, starts this device's chain and pushes it to the other node. Only pairing by mail has `details`. */
async function download(
  parts: JoinContext,
  account: OpenAccount,
  transport: LivePeerTransport,
  details: Details | undefined,
  signal: AbortSignal,
): Promise<JoinedAccount> {
  const { reader, writer, clock } = parts
  let events = 0
  const outbound = {
    reader,
    account: withSealer(parts, account),
    peer: syncPeer(transport),
    clocks: { times: () => timesOf({ reader, clock }, account.id) },
    async accept(...call: Parameters<Writer['accept']>) {
      const outcomes = await writer.accept(...call)
      events += outcomes.filter(({ code, known }) => code === undefined && !known).length
      parts.onProgress(events)
      return outcomes
    },
  }
  const state = unknownPeer()
  async function exchange(): Promise<void> {
    const [refused] = (await syncOnce(outbound, state, signal)).refused
    if (refused) throw new VivimError(refused.code, 'One of the account’s events was rejected.')
  }
  await exchange()
  if (details) await copyFiles(account, createBackfiller({ ...parts, files: awaitedFiles(parts) }), outbound.peer, signal)
  await parts.beforeFinishing?.()
  await finishJoin(parts, account, async () => {
    if (!details || !parts.mail) return await exchange()
    // The other computer says “Paired” when it gets this event, and may then be closed. So no request may follow.
    const first = await readFirst(reader, outbound.account, account.device)
    const vectorClock = clockOf(await readLogSnapshot(reader, account.id))
    const request = { cursor: null, vectorClock, changes: first ? [first] : [], ...(await outbound.clocks.times()) }
    const answer = await outbound.peer.exchange(request, signal)
    if (answer.rejected[0]) throw new VivimError(answer.rejected[0].code, 'The other computer rejected this one’s first event.')
    await outbound.accept(account.id, answer.events, 'none')
    await connectLike(parts.mail.settingsIn, details)
  })
  return await describe(parts, account, events)
}

async function describe({ reader, keysOf }: JoinContext, { id, did }: OpenAccount, events: number): Promise<JoinedAccount> {
  const { devices } = listDevices(did, await readAuthorityEvents(reader, id, keysOf(id).sealer))
  return { did, events, devices: [...devices.keys()] }
}

async function fetchRecoveryKey(transport: LivePeerTransport, signal: AbortSignal): Promise<Uint8Array> {
  const { status, body } = await transport.ask('/api/v1/account', undefined, signal)
  const answer =
    status === 200 ? z.object({ recovery: z.string().length(43) }).safeParse(JSON.parse(Buffer.from(body).toString())) : undefined
  if (!answer?.success) throw new VivimError('unavailable', 'The other node did not return its account details.')
  return Uint8Array.from(Buffer.from(answer.data.recovery, 'base64url'))
}

/** Fetches the successor-key commitment from the account's genesis event. */
async function fetchSuccessorCommitment(transport: LivePeerTransport, signal: AbortSignal): Promise<Uint8Array> {
  const answer: z.output<typeof syncResponse> = await syncPeer(transport).exchange(
    { cursor: null, vectorClock: {}, changes: [] },
    signal,
  )
  const [first] = answer.events
  const [chunk] = first?.chunks ?? []
  if (!first || !chunk || parseEnvelope(first.envelope).envelope.type !== 'account.created')
    throw new VivimError('unavailable', 'The other node did not send the account’s first event.')
  return eventTypes['account.created'].parse(decodeChunk(chunk)).successor
}
