/** Checks the `source` labels of collections and caches against what they hold. */
import { inspect } from 'node:util'
import { declaredCollections } from '../../../node-core/base/records/index.ts'
import type { SocialNode } from '../nodes/social-node.ts'

/** Bytes are read as text, because many values hold an encoded message. */
function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1')
  if (value instanceof Map || value instanceof Set) return textOf([...value])
  return typeof value === 'object' && value
    ? Object.entries(value).flat().map(textOf).join(' ')
    : inspect(value, { maxStringLength: null })
}

/** The names of the node's collections and caches with one of these labels that hold one of the words. */
export async function holdersOf(
  { context, did }: SocialNode,
  labels: readonly string[],
  words: readonly string[],
): Promise<string[]> {
  const stores = [
    ...declaredCollections.map((one) => ({ ...one, read: () => context.records(did).all(one) })),
    ...context.caches.values().map((one) => ({ ...one, read: () => one.list(did, { limit: 100_000 }) })),
  ]
  const holders: string[] = []
  for (const { name, source, read } of stores) {
    const text = typeof source === 'string' && labels.includes(source) ? textOf(await read()).toLowerCase() : ''
    if (words.some((word) => text.includes(word))) holders.push(`${name}: ${source}`)
  }
  return holders
}
