/** Says in plain words what a revoked device's events would change. They may be a thief's, so nothing in them is trusted. */
import type { ApiCall } from '../../assistants/host.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Collection } from '../../base/records/index.ts'
import type { DeviceChange } from '../../contract/api/device-changes.ts'
import { attempt } from '../../contract/attempt.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { erasedChunks, eventTypes, type PartOf } from '../../contract/events.ts'
import { type ConversationId, type Did, toBase32 } from '../../contract/ids.ts'
import { conversationChoices, projectSettings } from '../../library/projects/records.ts'
import { decodeChunk } from '../../log/encoding/chunk.ts'
import type { StoredEvent } from '../../log/projection.ts'
import { chunkBytes } from '../../log/refill.ts'
import { circles } from '../../social/circles/store.ts'
import { chatRecords, isListed, messageRecords } from '../../social/messages/collections.ts'
import { blocked, followers, following, ownProfile } from '../../social/people/collections.ts'
import { shares } from '../../social/sharing/store/collections.ts'

export type Line = Pick<DeviceChange, 'kind' | 'subject' | 'group' | 'count'>
type Version = PartOf<'social.recorded'>

const MAX_TEXT = 80
const short = (text: string): string => (text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT).toWellFormed()}…` : text)
const line = (kind: Line['kind'], subject = '', group = '', count = 0): Line => ({
  kind,
  subject: short(subject),
  group: short(group),
  count,
})

interface Names {
  account: Did
  person(id: string): Promise<string>
  conversation(id: string): Promise<string>
}
type Rule = (names: Names, key: string, before: unknown, after: unknown) => Promise<Line[]>

function rule<T>(
  collection: Collection<T>,
  describe: (names: Names, key: string, before: T | undefined, after: T | undefined) => Promise<Line[]> | Line[],
): [string, { collection: Collection<unknown>; describe: Rule }] {
  const parse = (value: unknown): T | undefined => collection.schema.safeParse(value).data
  return [
    collection.name,
    { collection, describe: async (names, key, before, after) => describe(names, key, parse(before), parse(after)) },
  ]
}

/** For a collection whose keys are people. */
const peopleRule = <T>(collection: Collection<T>, added: Line['kind'], removed: Line['kind']) =>
  rule(collection, async ({ person }, key, before, after) =>
    !before === !after ? [] : [line(after ? added : removed, await person(key))],
  )

interface Group {
  name: string
  members: readonly string[]
}
async function groupLines({ account, person }: Names, before: Group | undefined, after: Group | undefined): Promise<Line[]> {
  if (!after) return before ? [line('group-deleted', '', before.name)] : []
  const lines = before?.name === after.name ? [] : [line('group-changed', '', after.name)]
  const [old, now] = [before?.members ?? [account], after.members]
  for (const id of now) if (!old.includes(id)) lines.push(line('member-added', await person(id), after.name))
  for (const id of old) if (!now.includes(id)) lines.push(line('member-removed', await person(id), after.name))
  return lines
}
const privacyLines = (name: string, was: boolean, is: boolean): Line[] =>
  was === is ? [] : [line(is ? 'made-private' : 'made-open', name)]

const rules = new Map([
  peopleRule(blocked, 'blocked', 'unblocked'),
  peopleRule(following, 'followed', 'unfollowed'),
  peopleRule(followers, 'follower-added', 'follower-removed'),
  rule(ownProfile, () => [line('profile')]),
  rule(conversationChoices, async ({ conversation }, key, before, after) =>
    privacyLines(await conversation(key), !!(before?.private || before?.intoPrivate), !!(after?.private || after?.intoPrivate)),
  ),
  rule(projectSettings, (_, key, before, after) => {
    const { name, foundName } = after ?? before ?? {}
    return privacyLines(name ?? foundName ?? key, before?.rule === 'private', after?.rule === 'private')
  }),
  rule(circles, (names, _, ...versions) => {
    const [before, after] = versions.map(
      (one) =>
        one && { name: one.settings.name, members: one.members.flatMap(({ id, state }) => (state === 'removed' ? [] : id)) },
    )
    return groupLines(names, before, after)
  }),
  rule(chatRecords, (names, _, ...versions) => {
    const [before, after] = versions.map((one) =>
      one?.name ? { name: one.name, members: one.members.map(({ id }) => id) } : undefined,
    )
    return groupLines(names, before, after)
  }),
  rule(messageRecords, ({ account }, _, before, after) =>
    after?.from === account && isListed(after) && after.text && after.text !== before?.text ? [line('messaged', after.text)] : [],
  ),
  rule(shares, (_, __, before, after) => {
    if (!after?.snapshot) return before?.snapshot || (after && !before) ? [line('post-revoked')] : []
    const { title, comment } = after.snapshot.content
    return after.draft ? [] : [line('posted', title || comment || '')]
  }),
])

/** Returns a function that describes the device's updates. Give them to it in order. */
export function createDescriber(
  { reader, accountOf, keysOf, records }: ContextWith<'accountOf' | 'keysOf' | 'reader' | 'records'>,
  call: ApiCall,
  account: Did,
): (update: readonly StoredEvent[]) => Promise<Line[]> {
  const { id } = accountOf(account)
  /** What the earlier updates wrote, by collection and key. */
  const values = new Map<string, unknown>()
  /** The conversations that they imported. */
  const titles = new Map<string, string>()
  const names: Names = {
    account,
    async person(person) {
      const found = await call('people.get', { person }).catch(ignoreErrors())
      return found?.name || found?.handle || person
    },
    conversation: async (conversation) =>
      titles.get(conversation) ??
      (await call('conversations.get', { conversation: conversation as ConversationId }).catch(ignoreErrors()))?.title ??
      '…',
  }
  const partsOf = <T extends keyof typeof eventTypes>(event: StoredEvent, type: T): PartOf<T>[] =>
    event.parts.flatMap((part) => {
      const { data } = eventTypes[type].safeParse(attempt(part.value))
      return data === undefined ? [] : [data as PartOf<T>]
    })

  async function erasedBy(event: StoredEvent): Promise<Version[]> {
    const versions: Version[] = []
    for (const digest of event.parts.flatMap((part) => erasedChunks(event.type, attempt(part.value)))) {
      const bytes = await chunkBytes(reader, id, keysOf(id).sealer, digest).catch(ignoreErrors())
      const { data } = eventTypes['social.recorded'].safeParse(bytes && attempt(() => decodeChunk(bytes)))
      if (data) versions.push(data)
    }
    return versions
  }

  async function describeRecords(update: readonly StoredEvent[]): Promise<Line[]> {
    const changed = new Map<string, { version: Version; erased?: unknown; written?: unknown }>()
    // A missing part may be the version that replaced an erased one, so the erasure is no proof of a deletion.
    const isWhole = update.every(({ parts }) => parts.every((part) => attempt(part.value) !== undefined))
    for (const event of update) {
      for (const version of event.type === 'social.recorded' ? partsOf(event, 'social.recorded') : []) {
        const name = `${version.collection}\0${version.key}`
        if (version.collection !== 'records.deleted') changed.set(name, { version, written: version.value })
        else if (!changed.has(version.key)) {
          const [collection = '', key = ''] = version.key.split('\0')
          changed.set(version.key, { version: { collection, key, value: undefined } })
        }
      }
      for (const version of await erasedBy(event)) {
        const name = `${version.collection}\0${version.key}`
        const isPresence = version.collection.startsWith('people.')
        if (changed.has(name) || isWhole || isPresence)
          changed.set(name, { version, ...changed.get(name), erased: version.value })
      }
    }
    const lines: Line[] = []
    for (const [name, { version, erased, written }] of changed) {
      const found = rules.get(version.collection)
      if (!found) continue
      const before = values.has(name) ? values.get(name) : (erased ?? (await records(account).get(found.collection, version.key)))
      values.set(name, written)
      lines.push(...(await found.describe(names, version.key, before, written)))
    }
    return lines
  }

  function describeImport(event: StoredEvent): Line[] {
    const parts = partsOf(event, 'library.conversations-imported')
    const before = titles.size
    for (const [{ conversation }, { fields }] of parts) {
      const key = toBase32(conversation)
      titles.set(key, typeof fields?.['title'] === 'string' ? fields['title'] : (titles.get(key) ?? '…'))
    }
    // Mail carries no imported content. Most conversations are one part.
    return [line('imported', '', '', titles.size - before + event.parts.length - parts.length)]
  }

  return async (update) => {
    const [event] = update
    switch (event?.type) {
      case 'social.recorded':
      case 'social.erased':
        return await describeRecords(update)
      case 'imports.started':
        return [line('imported')]
      case 'library.conversations-imported':
        return describeImport(event)
      case 'imports.undone':
      case 'imports.erased':
        return [line('import-undone')]
      case 'library.conversation-deleted': {
        const ids = new Set(partsOf(event, event.type).map(({ conversation }) => toBase32(conversation)))
        return await Promise.all([...ids].map(async (one) => line('deleted', await names.conversation(one))))
      }
      case 'library.conversation-edited':
      case 'library.tagged':
      case 'library.note-written':
        return [line('edited')]
      case 'library.note-deleted':
        return [line('note-deleted')]
      case 'device.granted':
        return partsOf(event, event.type).flatMap(({ device, name }) =>
          device === event.device ? [] : line('device-added', name),
        )
      default:
        return []
    }
  }
}
