/**
 * Copies an account from another node into an empty data directory. No node is running yet, so this file wires up its own
 * dependencies. An interrupted join resumes, and the store cannot be used until the join completes.
 */
import { z } from 'zod'
import type { AccountDeps } from '../account/identity/accounts.ts'
import { beginJoin, finishJoin, freshKeys, unfinishedJoin } from '../account/identity/join-account.ts'
import { createKeyring } from '../account/identity/keyring.ts'
import { timesOf } from '../account/sync/clocks.ts'
import { parsePairingTarget, resolvePeerCa } from '../account/sync/nodes/handlers.ts'
import { type KnownNode, putNode, readNodes } from '../account/sync/nodes/known-nodes.ts'
import { awaitConfirmation, claimPairing } from '../account/sync/nodes/pairing.ts'
import { syncOnce, unknownPeer } from '../account/sync/outbound.ts'
import { syncPeer } from '../account/sync/peer.ts'
import { peerTokens } from '../account/sync/peer-session.ts'
import { openSqliteStorage } from '../adapters/storage-sqlite/storage.ts'
import type { ProxySettings } from '../adapters/web/proxies.ts'
import type { OpenAccount } from '../base/accounts.ts'
import type { Writer } from '../base/writer.ts'
import type { syncResponse } from '../contract/api/sync.ts'
import { VivimError } from '../contract/errors.ts'
import { eventTypes } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import { toBase32 } from '../contract/ids.ts'
import { fingerprintOf } from '../contract/pairing.ts'
import { decodeChunk } from '../log/encoding/chunk.ts'
import { parseEnvelope } from '../log/encoding/envelope.ts'
import type { LivePeerTransport, Peers } from '../ports/peer-transport.ts'
import type { Reader } from '../ports/storage.ts'
import { migrations } from './migrations.ts'
import { joinPeers } from './network/join-peers.ts'
import { openBlobs, readWholeBlob } from './storage/files.ts'
import { createWriter } from './workers/writer-core.ts'

export interface JoinDeps extends Pick<AccountDeps, 'keychain' | 'clock' | 'random' | 'device'> {
  /** Defaults to direct connections. */
  proxies?: ProxySettings
  wait(milliseconds: number, signal: AbortSignal): Promise<void>
  /** Asks the user to confirm the fingerprint of the other node's CA, which the system does not trust. */
  agree(fingerprint: string): Promise<boolean>
  /** Receives the device fingerprint that the user must confirm on the other node. */
  onFingerprint(fingerprint: string): void
  /** Receives the number of events downloaded so far. */
  onProgress(events: number): void
}
export interface JoinedAccount {
  did: Did
  /** Number of events downloaded. */
  events: number
}
interface JoinContext extends JoinDeps {
  reader: Reader
  writer: Writer
  peers: Peers
}

/**
 * Returns undefined if the data directory already has an account.
 * Errors: `pairing-invalid`, `forbidden` (pairing rejected), `unavailable` (node unreachable), `store-locked`, keychain and
 * storage errors.
 */
export async function joinStore(
  directory: string,
  { url: text, code }: { url: string; code: string | undefined },
  parts: JoinDeps,
  signal: AbortSignal,
): Promise<JoinedAccount | undefined> {
  await using storage = await openSqliteStorage({ directory, migrations })
  const opened = new Map<Did, OpenAccount>()
  const accountOf = (did: Did): OpenAccount => {
    const account = opened.get(did)
    if (!account) throw new VivimError('internal')
    return account
  }
  const blobs = await openBlobs(directory, accountOf, parts.random)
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
      opened.set(account.did, account)
      await core.open(account)
    },
  }
  await using peers = joinPeers(text, parts.proxies)
  const composed = { ...parts, peers, reader: storage, writer }
  const unfinished = await unfinishedJoin(composed)
  if (!unfinished && (await storage.get('SELECT id FROM account LIMIT 1', []))) return undefined
  const account = unfinished ?? (await pairAndCreateAccount(composed, text, code, signal))
  const [node] = await readNodes(storage, { id: account.id, sealer: sealerOf(composed, account) })
  if (!node) throw new VivimError('storage-corrupt', 'The address of the node to join is missing.')
  return { did: account.did, events: await downloadAccount(composed, account, node, signal) }
}

const sealerOf = ({ random }: JoinContext, account: OpenAccount) => {
  const keyring = createKeyring(random)
  keyring.open(account)
  return keyring.keysOf(account.id).sealer
}

/** Pairs with the other node and creates the local account rows. */
async function pairAndCreateAccount(
  parts: JoinContext,
  text: string,
  code: string | undefined,
  signal: AbortSignal,
): Promise<OpenAccount> {
  const { clock, random, device } = parts
  const { url, secret } = parsePairingTarget(text, code)
  const authority = await confirmPeerCa(parts, url, signal)
  const peer = parts.peers.at(url, authority)
  const keys = freshKeys(random)
  const claimed = await claimPairing(peer, secret, { ...keys, ...device }, signal)
  parts.onFingerprint(fingerprintOf(keys.device, Buffer.from(keys.encryption).toString('base64url')))
  const grant = await awaitConfirmation(peer, claimed, parts.wait, signal)
  const { account: did, instance } = claimed
  const who = { account: did, device: keys.device, deviceKey: keys.deviceKey, instance }
  const transport = peer.transport(peerTokens(peer, who, clock, signal))
  const recovery = await fetchRecoveryKey(transport, signal)
  const successor = await fetchSuccessorCommitment(transport, signal)
  const account = await beginJoin(parts, { did, recovery, successor, grant }, keys)
  const node: KnownNode = { id: toBase32(random(16)), url, instance, added: clock.now(), authority }
  await parts.writer.write([putNode({ id: account.id, sealer: sealerOf(parts, account) }, node)])
  return account
}

async function confirmPeerCa(parts: JoinContext, url: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
  const vouching = await resolvePeerCa(parts.peers, url, undefined, signal)
  if (vouching.unknown === undefined) return vouching.authority
  if (!(await parts.agree(vouching.unknown))) throw new VivimError('certificate-unknown', 'Nothing was changed.')
  const agreed = await resolvePeerCa(parts.peers, url, vouching.unknown, signal)
  return agreed.unknown === undefined ? agreed.authority : undefined
}

/** Downloads all events, starts this device's chain and pushes it to the other node. */
async function downloadAccount(parts: JoinContext, account: OpenAccount, node: KnownNode, signal: AbortSignal): Promise<number> {
  const { reader, writer, clock } = parts
  const peer = parts.peers.at(node.url, node.authority)
  const transport = peer.transport(peerTokens(peer, { ...account, account: account.did, instance: node.instance }, clock, signal))
  let events = 0
  const outbound = {
    reader,
    account: { id: account.id, sealer: sealerOf(parts, account) },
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
  const pulled = await syncOnce(outbound, state, signal)
  const [refused] = pulled.refused
  if (refused) throw new VivimError(refused.code, 'One of the account’s events was rejected.')
  await finishJoin(parts, account)
  await syncOnce(outbound, state, signal)
  return events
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
