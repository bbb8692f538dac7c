/** Decides what an update selects from the library. */

import { PART_KNOWN, type UpdateChoices } from '../../../contract/api/social/share-updates.ts'
import {
  MAX_HEADING_LENGTH,
  MAX_ITEMS,
  MAX_PARTS,
  type PartHeading,
  type ShareSource,
} from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { MessageId } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import type { Snapshot } from '../rules/share-record.ts'
import { typedChoices } from '../rules/titles-follow-text.ts'
import { type AccountCall, conversationOf, type LibraryReads, selectUnits } from './select.ts'

interface Plan extends Pick<Snapshot, 'source' | 'selection'> {
  /** Present if new messages are left for later. */
  until?: MessageId[]
}

async function sourceOf(
  library: LibraryReads,
  call: AccountCall,
  source: ShareSource,
  choices: UpdateChoices,
): Promise<ShareSource> {
  async function isOnOtherBranch(leaf: MessageId): Promise<boolean> {
    const endOf = async (through?: MessageId) =>
      decoded(await library['conversations.units']({ conversation: conversationOf(leaf), leaf: through, limit: 1 }, call)).leaf
    return (await endOf(leaf)) !== (await endOf())
  }
  const lists = (['keep', 'accept', 'redact', 'omit', 'alt', 'versions'] as const).flatMap((name) =>
    choices[name]?.length ? [[name, [...new Set([...(source[name] ?? []), ...choices[name]])]]] : [],
  )
  return {
    ...source,
    // A share of the active branch follows the active branch, so that an update notices an undone turn.
    leaf: source.leaf && (await isOnOtherBranch(source.leaf)) ? source.leaf : undefined,
    hidePersonal: source.hidePersonal || choices.hidePersonal,
    hideSecrets: source.hideSecrets || choices.hideSecrets,
    ...Object.fromEntries(lists),
  }
}

/** For a share of picked messages that updates have extended: the message after which the added messages start. */
const continuedAfter = ({ selection }: Snapshot): MessageId | undefined => (selection.pastEnd ? selection.end : undefined)

/** Releases up to 0.9.0 noted only how many units were shared. For several conversations, that does not tell where each ended. */
async function lastsOf(library: LibraryReads, call: AccountCall, old: Snapshot): Promise<MessageId[]> {
  const { source, selection } = old
  if (selection.lasts) return selection.lasts
  if (new Set(source.items?.map(conversationOf)).size > 1) return []
  const { units } = await selectUnits(library, call, source, continuedAfter(old))
  return units.length > selection.count ? units.slice(selection.count - 1, selection.count).map(({ message }) => message) : []
}

const isWithin = (id: string, items: readonly string[]): boolean => items.some((item) => id === item || id.startsWith(`${item}-`))

/** Appends `parts`. If the post has no headings, its content becomes the first part. Errors: `bad-request` and `too-large`. */
async function withParts(
  library: LibraryReads,
  call: AccountCall,
  old: Snapshot,
  { source, selection, until }: Required<Plan>,
  parts: readonly PartHeading[],
): Promise<Plan> {
  const { items: picked = [] } = source
  const after = continuedAfter(old)
  // Updates extend picked messages only in a share of one conversation. Turn the messages that they added into items, to keep them.
  const shared = after || !source.headings?.length ? (await selectUnits(library, call, source, after, until)).shared.flat() : []
  const continued = after ? [...new Set(shared.flatMap(({ id, message }) => (isWithin(id, picked) ? [] : message)))] : []
  const held = [...picked, ...continued]
  const added = parts.flatMap((part) => part.items)
  if (added.some((item) => isWithin(item, held))) throw new VivimError('bad-request', PART_KNOWN)
  const { title = '' } = old.content
  // A title that the user did not type makes a heading that follows the text too.
  const from = source.title === undefined ? shared[0]?.message : undefined
  const earlier = source.headings?.length
    ? source.headings
    : [{ items: picked, text: title.length > MAX_HEADING_LENGTH ? '' : title, ...(from && { from }) }]
  const headings = [
    ...earlier.map((part, at) => (at === earlier.length - 1 ? { ...part, items: [...part.items, ...continued] } : part)),
    ...parts,
  ]
  const items = [...held, ...added]
  if (headings.length > MAX_PARTS) throw new VivimError('too-large', `A share can have ${MAX_PARTS} parts.`)
  if (items.length > MAX_ITEMS) throw new VivimError('too-large', `A share can be made from ${MAX_ITEMS} items.`)
  return {
    source: { ...source, items, headings },
    selection: { ...selection, end: undefined, pastEnd: undefined },
    until: after ? [] : until,
  }
}

export async function planUpdate(library: LibraryReads, call: AccountCall, old: Snapshot, choices: UpdateChoices): Promise<Plan> {
  const source = await sourceOf(library, call, typedChoices(old), choices)
  if (choices.newMessages !== false && !choices.add) return { source, selection: { ...old.selection, pastEnd: true } }
  const plan = { source, selection: old.selection, until: await lastsOf(library, call, old) }
  return choices.add ? await withParts(library, call, old, plan, choices.add) : plan
}
