/**
 * Checks the rest of a share's conversations.
 * Invariant: what is read does not depend on `omit`, so leaving something out cannot lose a find in what stays.
 */
import { LRUCache } from 'lru-cache'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { MINUTE } from '../../../contract/durations.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { postLimits } from '../../../contract/social/post.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import {
  bareSecrets,
  type Field,
  joinSurroundings,
  type KnownNames,
  prepareFile,
  type Surroundings,
  stripEmbeddedImages,
  surroundingsOf,
} from '../../../library/redaction/index.ts'
import type { CertainCredentials, WholeConversation } from '../../../library/sessions/index.ts'
import { readBlob } from '../store/packages.ts'
import type { Rest } from './check.ts'
import { postUnitOf, speaker, voiceOf } from './compose.ts'
import { type AccountCall, conversationOf, type Selection, type Unit } from './select.ts'
import type { ContentServices } from './services.ts'

interface Reading {
  ids: ReadonlySet<string>
  finds?: Surroundings
}
/** The dialog asks for a preview after each choice, and a followed session is checked after each turn. Both caches are only in memory. */
const rules = { max: 20, ttl: 10 * MINUTE, ttlAutopurge: true, updateAgeOnGet: true }
const recentSecrets = new LRUCache<string, Promise<CertainCredentials | undefined>>(rules)
const recentReadings = new LRUCache<string, Promise<Reading>>(rules)

async function secretsIn(whole: WholeConversation, subject: string): Promise<readonly string[]> {
  const found = Promise.resolve(recentSecrets.get(subject)).then(whole.secrets)
  recentSecrets.set(
    subject,
    found.catch(() => undefined),
  )
  return (await found).values
}

/** Previews that overlap share the work. A failure is not kept. */
function once(key: string, make: () => Promise<Reading>): Promise<Reading> {
  const known = recentReadings.get(key)
  if (known) return known
  const made = make()
  recentReadings.set(key, made)
  made.catch(() => recentReadings.delete(key))
  return made
}

/** The same fields as in a share of these units, so that their finds have the same ids. */
const textFields = (units: readonly Unit[]): Field[] =>
  units.flatMap((unit, at) => {
    if (unit.file) return []
    const before = units[at - 1]
    return { text: postUnitOf(unit).text, voice: voiceOf(unit), continues: before && speaker(before) === speaker(unit) }
  })

async function fileFields(
  deps: Pick<ContentServices, 'context'>,
  { account }: AccountCall,
  units: readonly Unit[],
): Promise<Field[]> {
  const fields: Field[] = []
  for (const { file, name = '', text } of units) {
    if (!file) continue
    const size = file.blob && file.kind !== 'image' ? await deps.context.blobs.size(account, file.blob) : undefined
    const bytes =
      file.blob && size !== undefined && size <= postLimits.text ? await readBlob(deps, account, file.blob) : undefined
    const prepared = prepareFile(bytes, file.mime, text)
    fields.push({ text: name }, { text: 'text' in prepared ? stripEmbeddedImages(prepared.text) : '' })
  }
  return fields
}

interface Part extends Pick<Selection, 'offered' | 'removed' | 'edits'> {
  sent: readonly Unit[]
  /** The conversations whose text is checked as the user's (unsplit.ts). */
  unsplit: ReadonlySet<ConversationId>
}

async function restOfOne(
  deps: Pick<ContentServices, 'context' | 'conversationOf'>,
  call: AccountCall,
  conversation: ConversationId,
  part: Part,
  options: { known: KnownNames; region: ShareSource['region'] },
): Promise<{ secrets: readonly string[]; finds: Surroundings[] }> {
  const whole = await deps.conversationOf(call, conversation)
  const subject = `${deps.context.instance.did} ${call.account} ${conversation}`
  const isOwn = (id: string): boolean => id.startsWith(conversation)
  const edits = part.edits.filter(({ target }) => isOwn(target ?? ''))
  const state = JSON.stringify([subject, whole.version, whole.title, options, edits])

  async function read(name: string, units: readonly Unit[], more: readonly Field[] = []): Promise<Surroundings> {
    const texts = textFields(units).map((field): Field => (part.unsplit.has(conversation) ? { ...field, voice: 'user' } : field))
    const fields = [{ text: whole.title ?? '', isTitle: true }, ...texts, ...(await fileFields(deps, call, units)), ...more]
    return await surroundingsOf(fields, { ...options, bare: bareSecrets(units.map(postUnitOf)) }, `${subject} ${name}`)
  }

  async function inSaid(): Promise<Reading> {
    let loaded: Promise<Unit[]> | undefined
    const said = (): Promise<Unit[]> => {
      loaded ??= whole.said()
      return loaded
    }
    const { ids } = await once(scopedId('said', state), async () => ({
      ids: new Set((await said()).flatMap(({ id, text, file }) => (file || text.trim() ? id : []))),
    }))
    if (edits.length === 0 && ids.isSubsetOf(new Set(part.sent.map(({ id }) => id)))) return { ids }
    return await once(scopedId('finds in said', state), async () => {
      const units = await said()
      // An edit's original may be older than the stored text.
      const versions = edits.flatMap(({ target, text, edits: { original = '' } = {} }) => {
        const unit = units.find(({ id }) => id === target)
        return [text, original].map((one): Field => ({ text: one, voice: unit ? voiceOf(unit) : 'user' }))
      })
      return { ids, finds: await read('said', units, versions) }
    })
  }

  const [secrets, said] = await Promise.all([secretsIn(whole, subject), inSaid()])
  const offered = part.offered.filter(({ id }) => isOwn(id))
  // A tool's output that the user included and then left out may have introduced someone too.
  const selected = part.removed.some(({ id, text, data }) => isOwn(id) && !said.ids.has(id) && (text.trim() || data))
    ? await once(scopedId('finds in selection', state, offered.map(({ id }) => id).join()), async () => ({
        ids: said.ids,
        finds: await read('selection', offered),
      }))
    : undefined
  return { secrets, finds: [selected?.finds, said.finds].filter((finds) => finds !== undefined) }
}

/** Reads the unshared parts of the conversations, whatever their size. */
export async function restOf(
  deps: Pick<ContentServices, 'context' | 'conversationOf'>,
  call: AccountCall,
  { items = [], region }: ShareSource,
  part: Part,
  known: KnownNames,
): Promise<Rest> {
  const all = []
  for (const conversation of new Set(items.map(conversationOf)))
    all.push(await restOfOne(deps, call, conversation, part, { known, region }))
  const finds = all.flatMap((one) => one.finds)
  const shortened = new Set(part.removed.map(({ message }) => message))
  return {
    secrets: all.flatMap(({ secrets }) => secrets),
    finds: finds.length > 0 ? joinSurroundings(finds) : undefined,
    // The model reads whole messages.
    leftOut: textFields(part.offered.filter(({ message }) => shortened.has(message))),
  }
}
