/** The node's own export with a test's conversations. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { zipOf } from './zip.ts'

export interface SampleConversation {
  readonly key: string
  readonly title?: string
  readonly messages: readonly object[]
  /** Further fields of a conversation, such as `current` and `created`. */
  readonly [more: string]: unknown
}

/** `broken` is the number of unreadable conversations to add. */
export function ownExport(talks: readonly SampleConversation[], broken = 0): Promise<Buffer> {
  const counts = { conversations: talks.length + broken, documents: 0, messages: 0, notes: 0, blobs: 0 }
  const unreadable = Array.from({ length: broken }, (_, n) => [`conversations/broken-${n}.json`, { source: 'nowhere' }])
  return zipOf({
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    ...Object.fromEntries(talks.map((talk) => [`conversations/${talk.key}.json`, { source: 'chatgpt', ...talk }])),
    ...Object.fromEntries(unreadable),
  })
}

/** Writes the export into a folder, and returns its path. */
export async function writeOwnExport(folder: string, ...talks: SampleConversation[]): Promise<string> {
  const path = join(folder, `${talks[0]?.key}.zip`)
  await writeFile(path, await ownExport(talks))
  return path
}
