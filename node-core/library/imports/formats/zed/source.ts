import type { SourceDescriptor } from '../format.ts'
import { DATA, LOCAL, MAC } from '../shared/folders.ts'
import { zedWork } from './work.ts'
import { zed } from './zed.ts'

export const zedSource: SourceDescriptor = {
  number: 28,
  source: 'zed',
  name: 'Zed',
  steps: { messages: ['watch'] },
  folders: [{ program: 'zed', name: 'Zed', paths: [`${DATA}/zed/threads`, `${MAC}/Zed/threads`, `${LOCAL}/Zed/threads`] }],
  files: { database: { name: String.raw`threads\.db`, sessionIds: { 'threads': 'SELECT id FROM threads' } } },
  work: zedWork,
  formats: [zed],
}
