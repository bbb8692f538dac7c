/** Reads an account's content through the CLI, in a form that every later version must reproduce. */
import type { NodeClient } from '../../node-core/bin/client/client.ts'
import type { Machine } from '../kit/nodes/machine.ts'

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

/** Reads an account's social data through the API. Later versions may add fields. */
export async function socialSnapshot({ call }: Pick<NodeClient, 'call'>) {
  const posts = (await call('feed.list', {})).items
  const circles = (await call('circles.list', {})).items
  return {
    profile: await call('profile.get', {}),
    following: (await call('people.list', { relation: 'following' })).items,
    followers: (await call('people.list', { relation: 'followers' })).items,
    circles: await Promise.all(circles.map(({ id }) => call('circles.get', { circle: id }))),
    shares: (await call('shares.list', {})).items,
    threads: await Promise.all(posts.map(({ id }) => call('feed.thread', { id }))),
    chats: (await call('chats.list', {})).items,
    messages: (await call('chats.messages', {})).items,
  }
}
