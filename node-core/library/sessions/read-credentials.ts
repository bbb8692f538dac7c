/** Finds the credentials of a conversation. All branches are read together, so a secret that one turn labels is found in all. */
import { setImmediate } from 'node:timers/promises'
import type { Message } from '../../contract/content.ts'
import { textsOfParts } from '../../contract/library/part-texts.ts'
import { type FoundCredentials, positionsByGroup } from '../../text/found-credentials.ts'
import { type Library, messagesBefore, type TreeEntry, type VisibleConversation } from '../conversations/index.ts'
import { bareSecretsIn, dependsOnEarlier, findCredentials } from '../redaction/index.ts'
import { isComplete } from './facts.ts'
import { credentialsStamp, type StoredCredentials, storedCredentials } from './stored-credentials.ts'

const MESSAGES_PER_STEP = 50
/** Bounds the memory of one scan, and how long a call can wait behind it. */
const MAX_CHARACTERS = 16_000_000

interface Loaded {
  entry: TreeEntry
  message: Message
  /** Whether the message before it in this list is also the one before it in the conversation. */
  isInOrder: boolean
}

/** The certain credentials of a conversation, and the messages that were read for them. */
export interface CertainCredentials {
  values: readonly string[]
  read: ReadonlySet<string>
}
const keyOf = ({ id, hash }: TreeEntry): string => id + hash

/** The messages of the active path, and then those of the other branches, without those in `skipped`. An erased one is undefined. */
export async function* everyMessage(
  library: Library,
  shown: VisibleConversation,
  skipped: ReadonlySet<string> = new Set(),
): AsyncIterable<Loaded | undefined> {
  const tree = await library.indexed(shown)
  const [all, active] = [tree.index.preorder(), tree.index.path()]
  const path = active.slice(0, active.length)
  const onPath = new Set(path.map(({ id }) => id))
  const entries = [...path, ...all.slice(0, all.length).filter(({ id }) => !onPath.has(id))].filter(
    (one) => !skipped.has(keyOf(one)),
  )
  for (let first = 0; first < entries.length; first += MESSAGES_PER_STEP) {
    if (first > 0) await setImmediate()
    const some = entries.slice(first, first + MESSAGES_PER_STEP)
    const messages = await library.messagesAt(tree, some)
    for (const [at, entry] of some.entries()) {
      const message = messages[at]
      yield message && { entry, message, isInOrder: skipped.size === 0 && onPath.has(entry.id) }
    }
  }
}

type Scanned = Loaded & { texts: string[] }

/** Divides the messages into groups for one scan each. `isWhole`: the group is the whole conversation. */
async function* groupsOf(messages: ReturnType<typeof everyMessage>): AsyncIterable<{ group: Scanned[]; isWhole: boolean }> {
  let group: Scanned[] = []
  let characters = 0
  let isWhole = true
  for await (const loaded of messages) {
    isWhole &&= loaded !== undefined && isComplete([loaded.message])
    if (!loaded) continue
    const texts = textsOfParts(loaded.message.parts)
    const size = texts.reduce((sum, { length }) => sum + length, 0)
    characters += size
    if (characters > MAX_CHARACTERS) {
      isWhole = false
      yield { group, isWhole }
      group = []
      characters = size
    }
    group.push({ ...loaded, texts })
  }
  yield { group, isWhole }
}

async function scan(library: Library, shown: VisibleConversation, group: readonly Scanned[]): Promise<FoundCredentials> {
  const bare = bareSecretsIn(group.flatMap(({ message, isInOrder }) => (isInOrder ? message : [])))
  for (const { entry, message, isInOrder } of group)
    if (!isInOrder && dependsOnEarlier(message))
      bare.push(...bareSecretsIn([...(await messagesBefore(library, shown, entry)), message]))
  return await findCredentials(
    group.flatMap(({ texts }) => texts),
    bare,
  )
}

/** Undefined if a message has not arrived, or if the conversation is too large. */
export async function readCredentials(library: Library, shown: VisibleConversation): Promise<StoredCredentials | undefined> {
  for await (const { group, isWhole } of groupsOf(everyMessage(library, shown))) {
    if (!isWhole) break
    const { secrets, certain, ...found } = await scan(library, shown, group)
    const byMessage = positionsByGroup(
      group.map(({ texts }) => texts),
      found.positions,
    )
    const positions = new Map(group.map(({ entry }, at) => [entry.ordinal, byMessage[at] ?? []]))
    return { stamp: credentialsStamp(shown.row), positions, secrets, certain }
  }
  return undefined
}

/** Reads the messages that this computer has, however many there are. Of a growing session, it reads only what `earlier` lacks. */
export async function certainCredentials(
  library: Library,
  shown: VisibleConversation,
  earlier: CertainCredentials | undefined,
): Promise<CertainCredentials> {
  const stored = earlier ? undefined : await storedCredentials(library, shown)
  if (stored) {
    const all = (await library.indexed(shown)).index.preorder()
    return { values: stored.certain, read: new Set(all.slice(0, all.length).map(keyOf)) }
  }
  const [values, read] = [new Set(earlier?.values), new Set(earlier?.read)]
  for await (const { group } of groupsOf(everyMessage(library, shown, earlier?.read))) {
    for (const value of group.length > 0 ? (await scan(library, shown, group)).certain : []) values.add(value)
    for (const { entry, message } of group) if (isComplete([message])) read.add(keyOf(entry))
  }
  return { values: [...values], read }
}
