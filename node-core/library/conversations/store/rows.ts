/** Encrypts conversation state into rows and back. Pure; the SQL is in `projection/write.ts`. */
import { setImmediate } from 'node:timers/promises'
import { sources } from '../../../contract/content.ts'
import type { MadeKind } from '../../../contract/library/made.ts'
import { pack, unpack, unpackInBackground } from '../../../log/encoding/chunk.ts'
import { encode } from '../../../log/encoding/dag-cbor.ts'
import { decode } from '../../../log/encoding/dag-cbor-read.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { ConversationState } from '../rules.ts'
import { decodeTree, encodeTree } from './tree-block.ts'
import { type View, viewOf } from './view.ts'

/** A state's plaintext and encrypted columns. */
export interface ConversationRow {
  name: Uint8Array
  source: number
  document: number
  created: number
  updated: number
  messages: number
  branches: number
  hidden: number
  archived: number
  starred: number
  inferred: number
  head: Uint8Array
  tree: Uint8Array
}

/** The metadata needed to list a conversation without decrypting its tree. */
export interface Head {
  id: Uint8Array
  key: string
  registers: ConversationState['registers']
  edits: ConversationState['edits']
  nextOrdinal: number
  titleOrdinal: number
  title: string | null
  models: string[]
  /** Absent in a row that a release up to 0.6.0 wrote last. */
  length?: number
  /** Absent in a row that a release up to 0.10.0 wrote last. */
  questions?: number
  made?: MadeKind[]
}

interface StoredTree {
  models: string[]
  records: Uint8Array
  blobs: Record<string, string>
  parents?: ConversationState['parents']
}
type Tree = Pick<ConversationState, 'entries' | 'blobs' | 'parents'>
/** Opening a tree of this many encrypted bytes takes a few milliseconds. */
const LARGE_TREE_BYTES = 256 * 1024

const associatedData = (account: number, name: Uint8Array) => {
  const hex = name.toHex()
  return { head: `conversation/${account}/${hex}/head`, tree: `conversation/${account}/${hex}/tree` }
}

/** Per-account cache of keyed hashes, since many events refer to the same conversation. */
const names = new WeakMap<AccountKeys, Map<string, Uint8Array>>()
const NAMES = 10_000

/** Keyed hash of a conversation's id. */
export function conversationHash(keys: AccountKeys, id: Uint8Array): Uint8Array {
  const known = names.getOrInsertComputed(keys, () => new Map())
  const key = Buffer.from(id.buffer, id.byteOffset, id.length).toString('latin1')
  const before = known.get(key)
  if (before) return before
  const name = keys.keyed('conversation', id)
  if (known.size >= NAMES) known.clear()
  known.set(key, name)
  return name
}

/** Encrypts a state into a row. */
export function rowOf(state: ConversationState, account: number, keys: AccountKeys, view: View = viewOf(state)): ConversationRow {
  const name = conversationHash(keys, state.id)
  const place = associatedData(account, name)
  const head: Head = {
    id: state.id,
    key: state.key,
    registers: state.registers,
    edits: state.edits,
    nextOrdinal: state.nextOrdinal,
    titleOrdinal: state.titleOrdinal,
    title: view.title,
    models: view.models,
    length: view.length,
    questions: view.questions,
    ...(view.made.length > 0 && { made: view.made }),
  }
  const tree: StoredTree = { ...encodeTree(state.entries), blobs: state.blobs, ...(state.parents && { parents: state.parents }) }
  return {
    name,
    source: sources.indexOf(state.source),
    document: view.kind === null ? 0 : 1,
    created: view.created ?? 0,
    updated: view.updated ?? 0,
    messages: view.messages,
    branches: view.branches,
    hidden: view.hidden,
    archived: Number(view.archived),
    starred: Number(view.starred),
    inferred: Number(view.inferred),
    head: keys.sealer.seal(place.head, pack(encode(head))),
    tree: keys.sealer.seal(place.tree, pack(encode(tree))),
  }
}

/** Decrypts a head. It is authenticated, so its shape needs no validation. Error: `seal-broken`. */
export const openHead = (account: number, keys: AccountKeys, name: Uint8Array, head: Uint8Array): Head =>
  decode(unpack(keys.sealer.open(associatedData(account, name).head, head)))

/** Decrypts a tree's entries and blob map. Error: `seal-broken`. */
export function openTree(account: number, keys: AccountKeys, name: Uint8Array, tree: Uint8Array): Tree {
  const { models, records, ...rest } = decode<StoredTree>(unpack(keys.sealer.open(associatedData(account, name).tree, tree)))
  return { entries: decodeTree(models, records), ...rest }
}

/** Decrypts a tree without decoding its entries. Other work runs between the steps for a large one. Error: `seal-broken`. */
export async function openTreeRecords(
  account: number,
  keys: AccountKeys,
  name: Uint8Array,
  tree: Uint8Array,
): Promise<StoredTree> {
  const open = (): Uint8Array => keys.sealer.open(associatedData(account, name).tree, tree)
  if (tree.length < LARGE_TREE_BYTES) return decode(unpack(open()))
  await setImmediate()
  return decode(await unpackInBackground(open()))
}

/** Puts head and tree together again. */
export function stateOf(source: number, head: Head, tree: Tree): ConversationState {
  return {
    id: head.id,
    source: sources[source] ?? 'vivim',
    key: head.key,
    registers: head.registers,
    edits: head.edits,
    entries: tree.entries,
    blobs: tree.blobs,
    ...(tree.parents && { parents: tree.parents }),
    nextOrdinal: head.nextOrdinal,
    titleOrdinal: head.titleOrdinal,
  }
}
