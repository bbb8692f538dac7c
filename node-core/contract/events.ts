/**
 * Event types and their payload schemas. Signed events must stay readable forever: types and fields may be added but never
 * change meaning.
 */
import { z } from 'zod'
import { isTextUpdate } from '../text/yjs-update.ts'
import { MAX_TAG_LENGTH, type Source } from './content.ts'
import { didPattern } from './ids.ts'
import { MAX_ORIGINAL_LENGTH } from './library/unit-version.ts'

const anyBytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array, 'bytes')
const bytes = (length: number) => anyBytes.refine((b) => b.length === length, `${length} bytes`)
const entity = bytes(16)
const millis = z.int().min(0)
/** A size-limited Yjs text update; see `text/yjs-update.ts`. */
const textUpdate = anyBytes.refine(isTextUpdate, 'an update of a text')
/** A CID's 32-byte digest. */
const digest = bytes(32)

/** An enum that later versions may extend. Unknown values pass, so one cannot block a device's chain; readers must skip them. */
const openEnum = <Known extends string>() =>
  z.custom<Known>((value) => typeof value === 'string' && /^[a-z][a-z0-9-]{0,63}$/.test(value))

export const deviceKinds = ['desktop', 'server', 'phone', 'browser'] as const
export const capabilities = ['read', 'write', 'share', 'publish', 'grant'] as const
export type Capability = (typeof capabilities)[number]

/** Authorizes a device. A root or a device with `grant` signs its DAG-CBOR without `sig` (purpose `grant`). */
export const grantSchema = z.object({
  account: z.string(),
  device: z.string(),
  name: z.string().max(200),
  kind: openEnum<(typeof deviceKinds)[number]>(),
  capabilities: z.array(openEnum<Capability>()),
  notBefore: millis,
  /** Issue time, for display only: the issuer's clock may be wrong. */
  given: millis.optional(),
  /** Null: until revoked. */
  expires: millis.nullable(),
  /** The device's X25519 public key. */
  encryption: bytes(32),
  /** DID of the root, or of the granting device. */
  issuer: z.string(),
  sig: bytes(64),
})
export type Grant = z.infer<typeof grantSchema>

/** Revokes a device. Its events above `seq` are void, whenever they arrive. `id` is the event at `seq`, or null at 0. */
export const revocationSchema = z
  .object({ device: z.string().regex(didPattern), seq: z.int().min(0), id: digest.nullable() })
  .refine(({ seq, id }) => seq > 0 || id === null, 'nothing has the number 0')
export type Revocation = z.infer<typeof revocationSchema>

/**
 * The user's decision about a revoked device's events beyond its cut. `last` and the events before it take effect. `later` is for
 * the events after it, including those that have yet to arrive. `offer` asks about them without pausing the account.
 */
export const reviewSchema = z.object({
  device: z.string().regex(didPattern),
  last: digest.nullable(),
  later: openEnum<'ask' | 'offer' | 'keep' | 'discard'>(),
})
export type Review = z.infer<typeof reviewSchema>

/**
 * Reports that a device signed several events with the same sequence number. `seq` and `id` identify the last common event
 * (`id` is null at 0). `tails` lists each branch's first and last known event.
 */
export const forkSchema = z
  .object({
    device: z.string().regex(didPattern),
    seq: z.int().min(0),
    id: digest.nullable(),
    tails: z
      .array(z.object({ first: digest, seq: z.int().min(1), id: digest }))
      .min(2)
      .max(100),
  })
  .refine(({ seq, id }) => (seq === 0) === (id === null), 'an id for every number but 0')
export type Fork = z.infer<typeof forkSchema>

/** Replaces the root, after it was stolen or lost; signed by the successor with purpose `succession`, over its DAG-CBOR without `sig`. */
export const successionSchema = z.object({
  account: z.string().regex(didPattern),
  /** The outgoing root, and the sequence number and id of its last event. */
  replaces: z.string().regex(didPattern),
  seq: z.int().min(1),
  id: digest,
  /** The new root. */
  root: z.string().regex(didPattern),
  /** The successor's public key, whose hash the outgoing root committed to. */
  successor: bytes(32),
  /** SHA-256 of the next successor's public key. */
  next: digest,
  /** The devices of earlier roots that remain valid. All events of the others are void. */
  devices: z.array(z.string().regex(didPattern)).max(1000),
  sig: bytes(64),
})
export type Succession = z.infer<typeof successionSchema>

/** The target of a note or tag. */
const target = z.object({
  conversation: entity,
  /**
   * The conversation's incarnation; defaults to the first. Deleting it also deletes its notes and tags, even concurrent
   * ones. Nodes copy a concurrently created note to a standalone note first.
   */
  incarnation: z.int().min(1).optional(),
  /** 8 bytes inside the conversation; absent: the conversation itself. */
  message: bytes(8).optional(),
  /** Index inside the message; absent: the message itself. */
  unit: z.int().min(0).optional(),
})
export type EventTarget = z.infer<typeof target>

/**
 * One part of an imported conversation. Importers validate {@link Conversation} fields and messages; this schema checks
 * events from other nodes.
 */
export const contributionSchema = z.tuple([
  z.object({
    conversation: entity,
    incarnation: z.int().min(0),
    import: entity,
    source: openEnum<Source>(),
    key: z.string(),
    /**
     * Orders versions of imported fields: the provider's last change in milliseconds, else the newest message's time, else
     * the message count.
     */
    updated: millis,
    /** The revision of the readers that produced it. Absent up to 0.5.0. */
    revision: z.int().min(1).optional(),
  }),
  z.object({
    /** Conversation fields, if this part sets any. `fields.extra` is the hash of `extra`. */
    fields: z.record(z.string(), z.unknown()).optional(),
    /** Other provider fields, verbatim. */
    extra: z.record(z.string(), z.unknown()).optional(),
    /** Blob ids by provider pointer. Separate from messages, so that an export without files does not remove attachments. */
    blobs: z.record(z.string(), z.string()).optional(),
    /** Messages without blob ids. A message too large for a chunk is a placeholder whose `spilled` blob holds it. */
    messages: z.array(z.record(z.string(), z.unknown())),
    /** Position of each message in the provider's order. */
    orders: z.array(z.int().min(0)),
  }),
])

const tombstone = z.object({ chunks: z.array(digest) })
const importReport = z.record(z.string(), z.unknown())

/** Part schemas by event type: each part of an event of that type has this shape. */
export const eventTypes = {
  /** The account's first event, by its root key: commits to the successor. */
  'account.created': z.object({ successor: digest }),
  /** The first event of a new root's chain. */
  'account.succeeded': successionSchema,
  /** Appears twice: in the issuer's chain, then as the new device's first event. */
  'device.granted': grantSchema,
  'device.revoked': revocationSchema,
  'device.forked': forkSchema,
  'device.renamed': z.object({ device: z.string().regex(didPattern), name: z.string().min(1).max(200) }),
  /** Not named `device.…`, which would need the `grant` capability. Releases up to 0.7.0 store it without effect. */
  'changes.reviewed': reviewSchema,
  'library.conversations-imported': contributionSchema,
  /** User overrides for a conversation. Null restores the imported value. */
  'library.conversation-edited': z.object({
    conversation: entity,
    incarnation: z.int().min(0),
    title: z.string().max(2000).nullable().optional(),
    archived: z.boolean().nullable().optional(),
    starred: z.boolean().nullable().optional(),
  }),
  /** Ends an incarnation and lists the chunks to erase. */
  'library.conversation-deleted': z.object({ conversation: entity, incarnation: z.int().min(0), chunks: z.array(digest) }),
  'library.tagged': z.object({ target, tag: z.string().min(1).max(MAX_TAG_LENGTH), on: z.boolean() }),
  /**
   * `update` is a Yjs update to the text named `note`. `created` and `updated` preserve an imported note's times, capped at
   * the event's time.
   */
  'library.note-written': z.object({
    note: entity,
    target: target.nullable(),
    update: textUpdate,
    /**
     * Set if the note replaces a unit's text. `original` is that text at the first edit. The note's id, initial content and
     * first Yjs client id derive from it.
     */
    edits: z.object({ original: z.string().min(1).max(MAX_ORIGINAL_LENGTH) }).optional(),
    created: millis.optional(),
    updated: millis.optional(),
    /** The standalone note was written on a conversation that another device deleted. From then on, tokens cannot read it. */
    fromDeleted: z.boolean().optional(),
  }),
  'library.note-deleted': z.object({ note: entity, chunks: z.array(digest) }),
  /** Lists note chunks to erase because the same device's preceding `library.note-written` supersedes them. */
  'library.note-compacted': z.object({ note: entity, chunks: z.array(digest) }),
  /** An import started or resumed. `name` is empty since 0.9.0. */
  'imports.started': z.object({ import: entity, name: z.string(), format: z.string().nullable() }),
  /**
   * Parts of earlier imports (`[event digest, part]`) that this import also contained. They survive an undo of the earlier
   * import.
   */
  'imports.vouched': z.object({ import: entity, parts: z.array(z.tuple([digest, z.int().min(0)])) }),
  /** An import ended; `report` is the contract's `ImportReport`, since 0.9.0 without names and findings. */
  'imports.completed': z.object({ import: entity, report: importReport }),
  'imports.undone': z.object({ import: entity }),
  /** Lists the chunks of an undone import to erase. */
  'imports.erased': z.object({ import: entity, chunks: z.array(digest) }),
  /** One version of a keyed value. The collection's feature defines `value`; the other fields index it. */
  'social.recorded': z.object({
    collection: z.string().min(1).max(100),
    key: z.string().max(4096),
    value: z.unknown(),
    group: z.string().max(4096).optional(),
    sort: z.int().optional(),
    blobs: z.array(z.string()).max(1000).optional(),
    /** Which changes the writer knew of. One that is not understood is ignored. */
    history: z.unknown().optional(),
  }),
  /** Erases record versions that were replaced or deleted. */
  'social.erased': tombstone,
} as const

export type EventType = keyof typeof eventTypes
export type PartOf<T extends EventType> = z.infer<(typeof eventTypes)[T]>

export const isKnownType = (type: string): type is EventType => Object.hasOwn(eventTypes, type)

/** The chunk digests that a part erases. Tombstones are recognized by name and shape, so those of later versions work too. */
export const erasedChunks = (type: string, part: unknown): Uint8Array[] =>
  /[.-](deleted|erased|compacted)$/.test(type) ? (tombstone.safeParse(part).data?.chunks ?? []) : []

/** Event types with user or provider content, which tombstones can erase. Other known types keep all their parts. */
export const libraryErasableTypes = [
  'library.conversations-imported',
  'library.conversation-edited',
  'library.tagged',
  'library.note-written',
] as const
export const isLibraryContent = (type: string): boolean => libraryErasableTypes.some((one) => one === type)
/** Whether an event of this type may arrive with parts missing. */
export const isErasable = (type: string): boolean => isLibraryContent(type) || type === 'social.recorded' || !isKnownType(type)

/**
 * Whether a tombstone may erase parts of a `target` event. Both must need the same capability. Library content needs a
 * known tombstone, because the library's tables point into its chunks.
 */
export const mayErase = (tombstoneType: string, target: string): boolean =>
  isErasable(target) &&
  capabilityFor(tombstoneType) === capabilityFor(target) &&
  (isKnownType(tombstoneType) || !isLibraryContent(target))

/** Event types that manage devices and root keys. Each has one part. */
export const authorityTypes = [
  'account.created',
  'account.succeeded',
  'device.granted',
  'device.revoked',
  'device.forked',
  'device.renamed',
] as const

/** Event types that decide which other events have effect. Beyond a cut, they are never kept. */
export const managementTypes: readonly string[] = [...authorityTypes, 'changes.reviewed']
export const isManagement = (type: string): boolean => managementTypes.includes(type)

/** Whether an event of this type can only add conversations, and so cannot be a restriction. */
export const isImport = (type: string): boolean =>
  ['library.conversations-imported', 'imports.started', 'imports.vouched', 'imports.completed'].includes(type)

const capabilityByPrefix: ReadonlyMap<string, Capability> = new Map([
  ['device', 'grant'],
  ['social', 'share'],
  ['share', 'share'],
  ['circle', 'share'],
  ['publish', 'publish'],
])

/** The capability needed to sign an event of this type, known or not. A chain's first event is authorized by its own signature. */
export function capabilityFor(type: string): Capability {
  // The forked device's own signatures prove a fork, so any writer may report it.
  if (type === 'device.forked') return 'write'
  return capabilityByPrefix.get(type.slice(0, type.indexOf('.'))) ?? 'write'
}
