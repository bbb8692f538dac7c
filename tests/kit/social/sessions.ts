/** A Claude Code session that a test writes turn by turn. */
import { randomUUID } from 'node:crypto'
import { appendFileSync, mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import type { SocialNode } from '../nodes/social-node.ts'

type Importer = Pick<SocialNode, 'call' | 'client'>

/** Imports a file that holds one conversation, and returns its id. */
export async function importFile(node: Importer, path: string) {
  const run = { import: (await node.call('imports.open', { paths: [path] })).id }
  for await (const { event } of node.client().events('imports.events', run)) if (event === 'done') break
  const [conversation] = (await node.call('conversations.list', { ...run, unchanged: true })).items
  if (!conversation) throw new Error('The session was not imported.')
  return conversation.id
}

/** `home` must be a temporary folder. */
export function claudeSession(home: string, { cwd = '/work', start = Date.UTC(2026, 0, 1), gitBranch = '' } = {}) {
  const sessionId = randomUUID()
  const folder = join(home, '.claude', 'projects', '-work')
  mkdirSync(folder, { recursive: true })
  const path = join(folder, `${sessionId}.jsonl`)
  /** The last line of each turn. */
  const ends: string[] = []
  let parentUuid: string | null = null
  let lines = 0
  function write(type: 'user' | 'assistant', content: unknown, model = 'mock') {
    const uuid = randomUUID()
    const message = { role: type, content, ...(type === 'assistant' && { id: `msg_${uuid}`, model }) }
    const timestamp = new Date(start + 1000 * lines++).toISOString()
    appendFileSync(
      path,
      `${JSON.stringify({ type, uuid, parentUuid, sessionId, cwd, ...(gitBranch && { gitBranch }), timestamp, message })}\n`,
    )
    parentUuid = uuid
  }
  return {
    id: sessionId,
    path,
    turn(
      prompt: string | object[],
      answer: string,
      ...calls: { name: string; input: object; result: string | object[]; error?: boolean; preamble?: string }[]
    ) {
      write('user', prompt)
      for (const { name, input, result, error, preamble } of calls) {
        const id = `toolu_${randomUUID()}`
        write('assistant', [...(preamble ? [{ type: 'text', text: preamble }] : []), { type: 'tool_use', id, name, input }])
        write('user', [{ type: 'tool_result', tool_use_id: id, content: result, ...(error && { is_error: true }) }])
      }
      write('assistant', [{ type: 'text', text: answer }])
      ends.push(parentUuid ?? '')
    },
    /** Claude Code writes its own errors like answers. */
    notice: (text: string) => write('assistant', [{ type: 'text', text }], '<synthetic>'),
    /** The next turn replaces the last one. */
    undo() {
      ends.pop()
      parentUuid = ends.at(-1) ?? null
    },
    /** Returns the conversation's id. With `name`, the file is renamed first. */
    importInto(node: Importer, name?: string) {
      if (name) renameSync(path, join(folder, name))
      return importFile(node, name ? join(folder, name) : path)
    },
  }
}
