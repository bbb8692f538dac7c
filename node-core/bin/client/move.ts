/**
 * Moves an account between this node and a host by ordinary sync. This node always opens the connection, so it needs no public
 * address. Every step can be repeated, so running a move again resumes it.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { NodeClient } from './client.ts'
import type { HostedClient } from './hosted.ts'

type Caller = Pick<NodeClient, 'call'>

export interface Move {
  readonly local: NodeClient
  readonly host: HostedClient
  readonly direction: 'to-host' | 'from-host'
  readonly signal: AbortSignal
  /** Receives the number of events that one side has and the other lacks. */
  onProgress?(remaining: number): void
}
export interface Moved {
  /** The host's id in this node's list of nodes. */
  readonly node: string
  /** The Merkle root that both sides reported, in hex. */
  readonly merkleRoot: string
  readonly events: number
}

const POLL_MS = 250
const STALL_MS = 120_000

/** Errors: `peer-stalled` if the two sides stop converging, `quota-exceeded`, and those of pairing. */
export async function moveAccount(move: Move): Promise<Moved> {
  const node = await pair(move)
  await converge(move, node)
  const destination = move.direction === 'to-host' ? move.host : move.local
  // An account without a profile has no home node.
  await destination.call('delivery.set-home', {}, move.signal).catch(ignoreErrors('profile-needed'))
  return { node, ...(await converge(move, node)) }
}

async function pair({ local, host, signal }: Move): Promise<string> {
  const { instance } = await host.call('status.get', {})
  const { device } = await local.call('account.get', {}, signal)
  const authorized = (await host.call('devices.list', {})).items.some(
    ({ did, state }) => did === device.did && state === 'active',
  )
  const known = (await local.call('nodes.list', {}, signal)).items.find(
    (one) => one.instance === instance && one.url === host.origin,
  )
  if (known && authorized) return known.id
  if (known) await local.call('nodes.remove', { node: known.id }, signal)

  const { pairing, link } = await host.call('pairings.create', {})
  for await (const step of local.events('nodes.add', { url: host.origin + link, authority: host.authority }, signal)) {
    if (step.event === 'done') return step.data.id
    if (step.event === 'confirm') await host.call('pairings.confirm', { pairing, fingerprint: step.data.fingerprint, full: true })
  }
  throw new VivimError('conflict', 'The nodes could not be paired automatically. Run “vivim device add-node”, then try again.')
}

async function stateOf(node: Caller, signal: AbortSignal) {
  const { heads, merkleRoot, rebuilding = false } = await node.call('sync.heads', {}, signal)
  const { lacking, next } = await node.call('sync.fill', {}, signal)
  return {
    merkleRoot: merkleRoot.toHex(),
    events: heads.reduce((sum, { seq }) => sum + seq, 0),
    /** A node that is rebuilding lists nothing as lacking. */
    rebuilding,
    /** The first page of the files and chunks that the node lacks. */
    lacking: JSON.stringify(lacking),
    lacksNothing: lacking.parts.length + lacking.blobs.length === 0,
    lacksMore: next !== null,
  }
}

/** Waits until both logs have the same Merkle root, and the destination has every file that the source has. */
async function converge({ local, host, direction, signal, onProgress }: Move, node: string): Promise<Omit<Moved, 'node'>> {
  let last = { state: '', at: Date.now() }
  for (; ; await wait(POLL_MS, undefined, { signal })) {
    const [here, there] = [await stateOf(local, signal), await stateOf(host, signal)]
    const destination = direction === 'to-host' ? there : here
    const hasFiles = destination.lacksNothing || (here.lacking === there.lacking && !destination.lacksMore)
    const isComplete = hasFiles && !destination.rebuilding
    if (here.merkleRoot === there.merkleRoot && isComplete) return { merkleRoot: here.merkleRoot, events: here.events }
    onProgress?.(Math.abs(here.events - there.events))

    const state = JSON.stringify([here, there])
    if (state !== last.state) {
      last = { state, at: Date.now() }
      continue
    }
    const { trouble } = await local.call('nodes.sync', { node }, signal)
    if (trouble?.code === 'quota-exceeded')
      throw new VivimError('quota-exceeded', 'Ask the operator for a larger quota, then run this again. Nothing was deleted.')
    if (Date.now() - last.at > STALL_MS)
      throw new VivimError(
        'peer-stalled',
        `${trouble?.text ?? 'The copies still differ.'} Nothing was deleted. Run this again to resume.`,
      )
  }
}
