/** A Claude export with memories. */
import { join } from 'node:path'
import { put } from '../nodes/projects.ts'

const times = { created_at: '2026-03-01T10:00:00Z', updated_at: '2026-03-01T10:00:00Z' }

export const claudeMemories = [
  {
    account_uuid: 'a1',
    conversations_memory: '**Work**\n\nKeeps bees, and sells quince jelly.',
    project_memories: { p1: 'The orchard lease ends in autumn.' },
  },
]

/** Returns the export's folder. */
export function writeClaudeExport(home: string): string {
  const folder = join(home, 'claude-export')
  const chat_messages = [{ uuid: 'm1', sender: 'human', text: 'When do I prune?', ...times }]
  const files = {
    conversations: [{ uuid: 'c1', name: 'Pruning', project_uuid: 'p1', chat_messages, ...times }],
    projects: [{ uuid: 'p1', name: 'Orchard', prompt_template: 'Answer as a pomologist.', docs: [], ...times }],
    memories: claudeMemories,
  }
  for (const [name, content] of Object.entries(files)) put(join(folder, `${name}.json`), JSON.stringify(content))
  return folder
}
