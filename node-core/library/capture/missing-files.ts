import type { ConversationId } from '../../contract/ids.ts'
import { asOwner } from '../../contract/owner-scope.ts'
import type { AccountRef, Library } from '../conversations/index.ts'
import { idOfPointer } from '../imports/index.ts'

/**
 * Those of `pointers` that name a file of the conversation, on any branch, whose bytes the library lacks.
 * Invariant: the result holds only what the caller gave, because the extension may read nothing of the library.
 */
export async function missingFiles(
  library: Pick<Library, 'find' | 'tree' | 'messages'>,
  account: AccountRef,
  conversation: ConversationId,
  pointers: readonly string[],
): Promise<string[]> {
  const tree = await library.tree(await library.find(asOwner(account), conversation))
  const parts = (await library.messages(tree, tree.entries)).flatMap((message) => message.parts)
  const missing = new Set(
    parts.flatMap((part) => (part.type === 'attachment' && !part.blob ? [part.pointer, idOfPointer(part.pointer)] : [])),
  )
  return pointers.filter((pointer) => missing.has(pointer))
}
