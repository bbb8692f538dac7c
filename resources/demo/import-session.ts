import { Readable } from 'node:stream'
import type { NodeClient } from '../../node-core/bin/client/client.ts'

export interface Turn {
  prompt: string
  tools?: { tool: string; state: object }[]
  answer: string
}

export const edit = (filePath: string, oldString: string, newString: string) => ({
  tool: 'edit',
  state: { input: { filePath, oldString, newString }, output: 'Edit applied.' },
})
export const run = (command: string, output: string, exit = 0) => ({
  tool: 'bash',
  state: { input: { command }, output, metadata: { exit } },
})

/** Imports a session as opencode would export it, and returns the ids to share. */
export async function importSession(node: NodeClient, session: { id: string; title: string }, turns: Turn[], now: number) {
  const messages = turns.flatMap(({ prompt, tools = [], answer }, n) => [
    {
      info: { id: `msg_${session.id}_${n}a`, role: 'user', time: { created: now + 2 * n } },
      parts: [{ type: 'text', text: prompt }],
    },
    {
      info: { id: `msg_${session.id}_${n}b`, role: 'assistant', time: { created: now + 2 * n + 1, completed: now + 2 * n + 1 } },
      parts: [...tools.map((tool) => ({ type: 'tool', ...tool })), { type: 'text', text: answer }],
    },
  ])
  const info = { ...session, time: { created: now, updated: now + 2 * turns.length } }
  return await importJson(node, 'session.json', { info, messages })
}

/** One chat as Claude would export it. `turns` has the content of each message, and begins with the user's. */
export function claudeExport(id: string, title: string, turns: readonly object[][], now: number): object[] {
  const at = new Date(now).toISOString()
  const times = { created_at: at, updated_at: at }
  const messages = turns.map((content, n) => ({
    uuid: `${id}-${n}`,
    sender: n % 2 ? 'assistant' : 'human',
    text: '',
    content,
    ...times,
  }))
  return [{ uuid: id, name: title, ...times, chat_messages: messages }]
}

/** Imports a file with this name and value, and returns the ids to share. */
export async function importJson(node: NodeClient, name: string, value: object) {
  const { id } = await node.upload('imports.upload', { name }, Readable.from([Buffer.from(JSON.stringify(value))]))
  for await (const { event } of node.events('imports.events', { import: id })) if (event === 'done') break
  return (await node.call('conversations.list', { import: id })).items.map((one) => one.id)
}
