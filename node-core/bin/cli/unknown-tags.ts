/** Warns of a limit to a tag that no conversation has, which is usually a typing mistake. */
import type { NodeClient } from '../client/client.ts'
import { oneLine } from './format.ts'

export const unknownTagWarning = (tag: string): string =>
  `Warning: no conversation has the tag “${oneLine(tag)}”, so this limit opens nothing yet. Check the spelling.`

/** One line for each of the tags that no conversation has. */
export async function tagWarnings(node: NodeClient, tags: readonly string[], signal: AbortSignal): Promise<string[]> {
  const warnings: string[] = []
  for (const tag of tags)
    if ((await node.call('tags.list', { tag, limit: 1 }, signal)).items.length === 0) warnings.push(unknownTagWarning(tag))
  return warnings
}
