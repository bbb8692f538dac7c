/** Reads an account's content through the CLI, in a form that every later version must reproduce. */
import type { Machine } from '../kit/product.ts'

export async function snapshot(machine: Machine) {
  const json = async (...args: string[]) => (await machine.done([...args, '--json'])).json()
  const conversations: Record<string, unknown> = {}
  for (const { id, title, source, tags } of (await json('list')).items) {
    conversations[title] = { source, tags, texts: textsIn(await json('show', id)) }
  }
  return { conversations, notes: textsIn(await json('note', 'list')).sort() }
}

function textsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, item]) =>
    ['text', 'blob'].includes(key) && typeof item === 'string' ? item : textsIn(item),
  )
}
