import type { SourceDescriptor } from '../format.ts'
import { editorStorage } from '../shared/folders.ts'
import { cline } from './cline.ts'
import { clineSessions } from './sessions.ts'
import { clineWork } from './work.ts'

const tasksOf = (extension: string): string[] =>
  ['Code', 'Cursor', 'VSCodium'].flatMap(editorStorage).map((storage) => `${storage}/${extension}/tasks`)

export const clineSource: SourceDescriptor = {
  number: 26,
  source: 'cline',
  name: 'Cline / Roo Code',
  steps: { messages: ['watch'] },
  folders: [
    { program: 'cline-sessions', name: 'Cline', paths: ['{CLINE_DATA_DIR|~/.cline/data}/sessions'] },
    { program: 'cline', name: 'Cline (tasks)', paths: [...tasksOf('saoudrizwan.claude-dev'), '~/.cline/data/tasks'] },
    { program: 'roo-code', name: 'Roo Code', paths: [...tasksOf('rooveterinaryinc.roo-cline')] },
  ],
  files: {
    sessions: String.raw`(?:api_conversation_history|.*\.messages)\.json`,
    manifest: String.raw`\d{13}_[a-z\d]+\.json`,
    companions: String.raw`(?:ui_messages|task_metadata|history_item|context_history)\.json|hooks\.jsonl`,
    hidden: ['.cline'],
  },
  work: clineWork,
  formats: [cline, clineSessions],
}
