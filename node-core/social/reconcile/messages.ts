/** The requests of reconciliation. A node only ever pulls, so each side checks what it gives and what it takes. */
import { z } from 'zod'
import { count } from '../../contract/api/fields.ts'
import { defineRequest } from '../../network/delivery/index.ts'
import { DEPTH, DIGEST_BYTES, NODES_PER_REQUEST } from './tree.ts'

export const MAX_SUMMARY_ENTRIES = 1000
export const DIGESTS_PER_FETCH = 20_000
export const ITEMS_PER_FETCH = 200

const bytes = (most: number) => z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= most)
const name = z.string().max(200)
const prefix = z
  .string()
  .max(DEPTH)
  .regex(/^[0-9a-f]*$/)

/** The reply is null if the digests match, and otherwise the summary. Unless `isAnswer`, the recipient then pulls too. */
export const summaryRequest = defineRequest(
  'reconcile.summary',
  z.object({ digest: name, isAnswer: z.boolean() }),
  z
    .array(z.tuple([name, name, name]))
    .max(MAX_SUMMARY_ENTRIES)
    .nullable(),
)
/** Gives the hashes of each branch's 16 children. The reply has a bit for each child that differs. */
export const compareRequest = defineRequest(
  'reconcile.compare',
  z.object({ scope: name, nodes: z.array(z.object({ prefix, children: bytes(16 * DIGEST_BYTES) })).max(NODES_PER_REQUEST) }),
  z.array(count.max(0xffff)).max(NODES_PER_REQUEST),
)
/** Asks for the items in some branches whose digests are not in `have`. An item without a body cannot be passed on. */
export const fetchRequest = defineRequest(
  'reconcile.fetch',
  z.object({
    scope: name,
    prefixes: z.array(prefix).max(NODES_PER_REQUEST),
    have: bytes(DIGESTS_PER_FETCH * DIGEST_BYTES),
    after: name,
  }),
  z.object({
    items: z
      .array(z.object({ id: name, version: count, removed: z.boolean(), body: bytes(256 * 1024).optional() }))
      .max(ITEMS_PER_FETCH),
    more: z.boolean(),
  }),
)
