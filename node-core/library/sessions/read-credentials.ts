/** Finds the credentials of a conversation. All branches are read together, so a secret that one turn labels is found in all. */
import type { Message } from '../../contract/content.ts'
import { textsOfParts } from '../../contract/library/part-texts.ts'
import { positionsByGroup } from '../../text/found-credentials.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { type Library, messagesBefore, type VisibleConversation } from '../conversations/index.ts'
import { bareSecretsIn, dependsOnEarlier, findCredentials } from '../redaction/index.ts'
import { isComplete } from './facts.ts'
import { credentialsStamp, type StoredCredentials } from './stored-credentials.ts'

const MESSAGES_PER_STEP = 50
/** Bounds the memory of one scan, and how long a call can wait behind it. */
const MAX_CHARACTERS = 16_000_000

/** Undefined if a message has not arrived, or if the conversation is too large. */
export async function readCredentials(library: Library, shown: VisibleConversation): Promise<StoredCredentials | undefined> {
  const tree = await library.indexed(shown)
  const [all, active] = [tree.index.preorder(), tree.index.path()]
  const path = active.slice(0, active.length)
  const onPath = new Set(path.map(({ id }) => id))
  const entries = [...path, ...all.slice(0, all.length).filter(({ id }) => !onPath.has(id))]
  const texts: string[][] = []
  const bareAside: string[] = []
  let characters = 0
  const messages = await mapInSteps(entries, MESSAGES_PER_STEP, async (some): Promise<Message[]> => {
    const loaded = characters > MAX_CHARACTERS ? [] : await library.messages(tree, some)
    for (const [at, message] of loaded.entries()) {
      const [entry, own] = [some[at], textsOfParts(message.parts)]
      texts.push(own)
      for (const { length } of own) characters += length
      if (entry && !onPath.has(entry.id) && dependsOnEarlier(message))
        bareAside.push(...bareSecretsIn([...(await messagesBefore(library, shown, entry)), message]))
    }
    return loaded
  })
  if (characters > MAX_CHARACTERS || messages.length < entries.length || !isComplete(messages)) return undefined
  const found = await findCredentials(texts.flat(), [...bareSecretsIn(messages.slice(0, path.length)), ...bareAside])
  const byMessage = positionsByGroup(texts, found.positions)
  const positions = new Map(entries.map(({ ordinal }, at) => [ordinal, byMessage[at] ?? []]))
  return { stamp: credentialsStamp(shown.row), positions, secrets: found.secrets }
}
