/** Chooses the versions of each document that a share holds. An earlier draft often has what its author took out. */
import type { SharedVersion } from '../../../contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { type AccountCall, conversationOf, type LibraryReads, pages, type Unit } from './select.ts'

/** The same for all versions of one document. */
export const documentOf = ({ id, name }: Unit): string => `${conversationOf(id)} ${name ?? id}`
const isVersion = ({ kind }: Unit): boolean => kind === 'artifact'

/** Every version on the branches of the selected ones, shared or not, oldest first. */
async function historyOf(
  library: Pick<LibraryReads, 'conversations.units'>,
  call: AccountCall,
  selected: readonly Unit[],
  { items = [], omit = [], leaf }: ShareSource,
): Promise<Unit[]> {
  const found = new Map<string, Unit>()
  for (const [conversation, own] of Map.groupBy(selected, ({ id }) => conversationOf(id))) {
    const isWhole = items.includes(conversation)
    const through = isWhole ? (leaf?.startsWith(conversation) ? leaf : undefined) : own.at(-1)?.message
    if (!isWhole || omit.length > 0)
      for await (const unit of pages((cursor) =>
        library['conversations.units']({ conversation, leaf: through, cursor, limit: 200 }, call),
      ))
        if (isVersion(unit)) found.set(unit.id, { ...unit, text: '' })
    for (const unit of own) found.set(unit.id, unit)
  }
  return [...found.values()]
}

/** Each selected version, and whether it is shared: those of a document that `source.versions` names, or else its last. */
export async function chooseVersions(
  library: Pick<LibraryReads, 'conversations.units'>,
  call: AccountCall,
  units: readonly Unit[],
  source: ShareSource,
): Promise<SharedVersion[]> {
  const selected = units.filter(isVersion)
  const [ids, omitted, picked] = [new Set(selected.map(({ id }) => id)), new Set<string>(source.omit), new Set(source.versions)]
  const isInSharedTurn = ({ id, message }: Unit): boolean => ids.has(id) || (omitted.has(id) && !omitted.has(message))
  const documents = Map.groupBy(await historyOf(library, call, selected, source), documentOf)
  return [...documents.values()].flatMap((versions, document) => {
    // Leaving out a version, or its turn, must not bring another one in its place.
    const last = versions.findLast((version) => isInSharedTurn(version) || omitted.has(version.message))
    const hasPicks = versions.some(({ id }) => picked.has(id))
    const firstUnshared = versions.findIndex((version) => !isInSharedTurn(version))
    return versions.flatMap((version, index) => {
      const { id, title, doubt } = version
      if (!ids.has(id)) return []
      const shared = hasPicks ? picked.has(id) : version === last
      const unsharedEdits = (firstUnshared >= 0 && firstUnshared < index) || undefined
      return { unit: id, document, title, number: index + 1, shared, unsharedEdits, doubt }
    })
  })
}
