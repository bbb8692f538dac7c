import type { SourceDescriptor } from '../format.ts'
import { editorStorage } from '../shared/folders.ts'
import { cursor } from './cursor.ts'
import { cursorDatabase } from './database.ts'
import { cursorWork } from './work.ts'

export const cursorSource: SourceDescriptor = {
  number: 17,
  source: 'cursor',
  name: 'Cursor',
  steps: { messages: ['folder', 'hidden'], folder: '~/.cursor/projects' },
  folders: [{ program: 'cursor', name: 'Cursor', paths: [...editorStorage('Cursor'), '~/.cursor/projects'] }],
  files: {
    companions: String.raw`\.workspace-trusted`,
    hidden: ['.cursor', '.workspace-trusted'],
    database: {
      name: String.raw`state\.vscdb`,
      sessionIds: { 'cursorDiskKV': "SELECT key FROM cursorDiskKV WHERE key > 'composerData:' AND key < 'composerData;'" },
    },
  },
  work: cursorWork,
  formats: [cursor, cursorDatabase],
}
