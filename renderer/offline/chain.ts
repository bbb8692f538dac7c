/**
 * Signs this device's event chain (docs/reference/protocol.md, Events) with a non-extractable key. The encoding matches the node's and
 * shares its test vectors.
 */
import { encode } from '@ipld/dag-cbor'
import { sha256 } from '@noble/hashes/sha2.js'
import { chunkBytes, type Envelope, envelopeFields, type Hlc, limits, nextHlc } from '../../node-core/contract/envelope.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { EventType } from '../../node-core/contract/events.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { fromBase64url, toBase64url } from '../base64url.ts'

/** A {@link PairedDevice} identity with a signing function. */
export interface Signer {
  readonly account: Did
  readonly did: Did
  /** The signed grant (DAG-CBOR, base64url), if it was received. */
  readonly grant: string | undefined
  sign(bytes: Uint8Array): Promise<Uint8Array>
}

/** A change that has not been signed yet. */
export interface Intent {
  readonly type: EventType
  /** DAG-CBOR of each part, in base64url. */
  readonly parts: readonly string[]
  readonly shown: ChangeSummary
}
/** Display summary of a pending or rejected change. */
export interface ChangeSummary {
  /** `nothing` marks the initial grant, or a change whose subject was deleted. */
  readonly kind: 'note' | 'snippet' | 'tag' | 'untag' | 'edit' | 'nothing'
  /** Empty if there is no conversation. */
  readonly conversation: string
  readonly text: string
}
/** A signed event and its change. Bytes are base64url. */
export interface ChainEvent extends Intent {
  readonly seq: number
  readonly id: string
  readonly envelope: string
  /** Null for a part that was deleted. */
  readonly chunks: readonly (string | null)[]
}
/** Whether the event is a user's change. */
export const isChange = ({ shown }: Pick<Intent, 'shown'>): boolean => shown.kind !== 'nothing'
export const emptySummary: ChangeSummary = { kind: 'nothing', conversation: '', text: '' }

/** Sync state, persisted between syncs. */
export interface SyncState {
  /** The key that signed `own` and the pending events, if any. */
  readonly by?: Did
  /** This browser's retired keys. */
  readonly former?: readonly Did[]
  /** Latest seen event of each other chain, one per branch of a fork. `id` is base64url. */
  readonly heads: Readonly<Record<string, { readonly seq: number; readonly id: string }>>
  /** Highest sequence number per chain already cited as a dependency. */
  readonly named: Readonly<Record<string, number>>
  /** The latest time of any event that was seen or signed. */
  readonly time: Hlc
  /** The latest time of any event of another device. */
  readonly seen: Hlc
  /** This device's newest event; null before its first. */
  readonly own: { readonly seq: number; readonly id: string } | null
  /** Milliseconds by which the browser's clock leads the node's. */
  readonly ahead: number
  readonly cursor: { readonly epoch: string; readonly seq: number } | null
  /**
   * Set after skipping remote events, which may include deletions. Own events from this sequence number must be rechecked
   * for deleted parts.
   */
  readonly lookFrom?: number | undefined
}
export const initialSyncState: SyncState = { heads: {}, named: {}, time: [0, 0], seen: [0, 0], own: null, ahead: 0, cursor: null }

export const encoded = (value: unknown): string => toBase64url(encode(value))

/**
 * Signs the next event. `now` is browser time in milliseconds. A chain starts with the device's grant. Error:
 * `event-too-large`.
 */
export async function signNext(
  signer: Signer,
  currentState: SyncState,
  intent: Intent,
  now: number,
  random: (length: number) => Uint8Array,
): Promise<{ event: ChainEvent; currentState: SyncState }> {
  const chunks = intent.parts.map((part) => chunkBytes(fromBase64url(part), random(16)))
  if (chunks.some(({ length }) => length > limits.chunkBytes) || chunks.length > limits.chunks)
    throw new VivimError('event-too-large')
  const { own, heads, named } = currentState
  const seen = Object.entries(heads).filter(([chain, { seq }]) => chain !== signer.did && seq > (named[chain] ?? 0))
  const time = nextHlc(currentState.time, now - currentState.ahead)
  const envelope: Envelope = {
    owner: signer.account,
    device: signer.did,
    seq: (own?.seq ?? 0) + 1,
    prev: own ? fromBase64url(own.id) : null,
    deps: dependenciesOf(seen),
    time,
    type: intent.type,
    chunks: chunks.map((chunk) => sha256(chunk)),
  }
  const fields = envelopeFields(envelope)
  const unsigned = encode(fields)
  const sig = await signer.sign(unsigned)
  const id = toBase64url(sha256(unsigned))
  const event = {
    ...intent,
    seq: envelope.seq,
    id,
    envelope: toBase64url(encode({ ...fields, sig })),
    chunks: chunks.map(toBase64url),
  }
  const next: SyncState = {
    ...currentState,
    time,
    by: signer.did,
    own: { seq: envelope.seq, id },
    named: { ...named, ...Object.fromEntries(seen.map(([chain, { seq }]) => [chain, seq])) },
  }
  return { event, currentState: next }
}

/** Cites one branch head per forked device. The fork event references all of them. */
function dependenciesOf(seen: readonly [string, { readonly seq: number; readonly id: string }][]): Envelope['deps'] {
  const causes = new Map<string, { seq: number; id: string }>()
  for (const [chain, head] of seen) {
    const [device = chain] = chain.split('#')
    if (head.seq > (causes.get(device)?.seq ?? 0)) causes.set(device, head)
  }
  return [...causes]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([device, { seq, id }]) => ({ device: device as Did, seq, id: fromBase64url(id) }))
}

/** Whether the stored chain was signed by a previous key. */
export const hasKeyChanged = ({ by }: SyncState, { did }: Signer): boolean => by !== undefined && by !== did

/** The first change of a chain. Error: `unavailable` if the grant is missing. */
export function grantIntent({ grant }: Signer): Intent {
  if (grant === undefined) throw new VivimError('unavailable', 'This device’s grant is not here.')
  return { type: 'device.granted', parts: [grant], shown: emptySummary }
}
