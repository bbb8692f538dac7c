/**
 * Applies the growth of a conversation's end to the stored conversation, as a three-way merge.
 * Invariant: a message is replaced only if the stored one equals what the end held before. Any doubt returns undefined, and the
 * caller imports the whole conversation.
 */
import { decode } from '@ipld/dag-cbor'
import type { Conversation, JsonObject } from '../../../contract/content.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { Growth } from '../../../ports/intake.ts'
import { conversationIdFor } from '../ids.ts'
import type { ConversationState, FieldName, Fields } from '../rules.ts'
import { stampFrom } from '../store/load.ts'
import { conversationHash } from '../store/rows.ts'
import { viewOf } from '../store/view.ts'
import { isEmptyDelta, same } from './compare.ts'
import { type EncodedConversation, type EncodedMessage, encodeConversation } from './encode.ts'
import { buildPrepared, contentTag, type ExistingConversation, type PrepareContext, type PrepareResult } from './prepare.ts'

/** Errors: `conflict`, and those of {@link encodeConversation}. */
export async function prepareGrowth(context: PrepareContext, growth: Growth): Promise<PrepareResult | undefined> {
  const { keys, spill } = context
  const { source, key } = growth.after
  const existing = await context.find(conversationHash(keys, conversationIdFor(context.owner, source, key)))
  if (
    existing?.local !== growth.stored.local ||
    existing.gone ||
    existing.isDamaged ||
    contentTag(existing) !== growth.stored.tag
  )
    return undefined
  const { state, stamps } = await existing.load()
  const encode = ({ extra: _, ...conversation }: Conversation) => encodeConversation(conversation, spill)
  const [before, after] = [await encode(growth.before), await encode(growth.after)]
  const updated = stamps.values().reduce((latest, stamp) => Math.max(latest, stamp.updated), after.updated)
  const messages = changedMessages(state, before, after)
  const fields = changedFields(state, before.fields, after.fields)
  if (!messages || !fields) return undefined
  for (const { entry } of messages) entry.updated = updated
  let extra: JsonObject | undefined
  if (growth.changeExtra) {
    const stored = await storedExtra(context, existing, state)
    if (!stored) return undefined
    const grown = growth.changeExtra(stored, state.registers.project?.[0]?.id)
    const changed = await encodeConversation({ source, key, messages: [], extra: grown }, spill)
    extra = changed.extra
    Object.assign(fields, changed.fields)
  }
  const blobs = Object.fromEntries(Object.entries(after.blobs).filter(([pointer, blob]) => state.blobs[pointer] !== blob))
  const delta = { fields, messages, extra, blobs }
  const { local, version, incarnation, contributions } = existing
  const vouches = { local, holds: (n: number): boolean => n < contributions }
  if (isEmptyDelta(delta)) return { vouches, stored: growth.stored }
  // No whole export has this fingerprint, so the next one is compared in full.
  const fingerprint = context.random(16)
  const base = { state, stampOf: stampFrom(stamps), titleBefore: viewOf(state).title, shown: true, firstN: contributions }
  return {
    vouches,
    stored: { local, tag: fingerprint.toHex() },
    additions: buildPrepared(context, updated, delta, base, { local, base: version, replaces: null, incarnation, fingerprint }),
  }
}

function changedMessages(
  state: ConversationState,
  before: EncodedConversation,
  after: EncodedConversation,
): EncodedMessage[] | undefined {
  const earlier = new Map(before.messages.map(({ entry }) => [entry.id, entry.hash]))
  const later = new Set(after.messages.map(({ entry }) => entry.id))
  if (earlier.keys().some((id) => !later.has(id))) return undefined
  const stored = new Map(state.entries.filter(({ id }) => later.has(id)).map((entry) => [entry.id, entry]))
  const changed: EncodedMessage[] = []
  let order = 0
  for (const message of after.messages) {
    const { id, hash, parent } = message.entry
    order = stored.get(id)?.order ?? order + 1
    if (earlier.get(id) === hash) continue
    if (earlier.get(id) !== stored.get(id)?.hash || parent === null || (earlier.has(parent) && !stored.has(parent)))
      return undefined
    message.entry.order = order
    changed.push(message)
  }
  return changed
}

function changedFields(
  { registers }: ConversationState,
  before: Partial<Fields>,
  after: Partial<Fields>,
): Partial<Fields> | undefined {
  const changed: Partial<Fields> = {}
  for (const name of Object.keys({ ...before, ...after }) as FieldName[]) {
    const [stored, value] = [registers[name]?.[0], after[name]]
    if (same(value, before[name]) || same(value, stored)) continue
    const follows = same(before[name], stored) || (name === 'updated' && Number(value) > Number(stored))
    // Titles have ranks, and an earlier one may outrank this one.
    if (!follows || name === 'title' || value === undefined) return undefined
    Object.assign(changed, { [name]: value })
  }
  return changed
}

/** Undefined if it has not arrived from another device. */
async function storedExtra(
  { readSpilled }: PrepareContext,
  existing: ExistingConversation,
  { registers }: ConversationState,
): Promise<JsonObject | undefined> {
  if (!registers.extra) return {}
  const extra = (await existing.contribution(registers.extra[1]))?.value()?.extra
  if (typeof extra?.['spilled'] !== 'string') return extra
  const bytes = await readSpilled(extra['spilled']).catch(ignoreErrors('blob-not-found'))
  return bytes && decode<JsonObject>(bytes)
}
