/** Reads the documents that hold memories and instructions. */
import type { Library, VisibleConversation } from '../conversations/index.ts'

const selectLast =
  'SELECT max(milliseconds) AS time, max(updated) AS rank FROM contribution WHERE account = ? AND conversation = ?'

/** When a document was last stored, and the value that a later version must exceed to replace it. */
export async function lastStored({ reader }: Library, { account, row }: VisibleConversation) {
  const last = await reader.get<{ time: number | null; rank: number | null }>(selectLast, [account.id, row.id])
  return { time: last?.time ?? 0, order: last?.rank ?? 0 }
}

/** The texts of the document's latest version. A project's uploaded files are left out. */
export async function textsOfDocument(
  library: Library,
  shown: VisibleConversation,
): Promise<{ id: string; author: string | undefined; text: string }[]> {
  const tree = await library.indexed(shown)
  const path = tree.index.path()
  return (await library.messages(tree, path.slice(0, path.length))).flatMap(({ id, author, parts }) => {
    const text = parts.flatMap((part) => (part.type === 'text' ? part.text : [])).join('\n\n')
    return text ? { id, author, text } : []
  })
}
