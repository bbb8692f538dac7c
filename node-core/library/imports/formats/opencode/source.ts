import type { SourceDescriptor } from '../format.ts'
import { DATA } from '../shared/folders.ts'
import { opencodeDatabase } from './database.ts'
import { opencode } from './opencode.ts'
import { opencodeWork } from './work.ts'

export const opencodeSource: SourceDescriptor = {
  number: 19,
  source: 'opencode',
  name: 'opencode',
  steps: { messages: ['watch', 'opencode'] },
  folders: [{ program: 'opencode', name: 'opencode', paths: [`${DATA}/opencode`] }],
  files: {
    database: {
      name: String.raw`opencode[\w-]*\.db`,
      sessionIds: {
        'session': 'SELECT id FROM session WHERE parent_id IS NULL',
        'session_v2': 'SELECT id FROM session_v2 WHERE parent_id IS NULL',
      },
    },
  },
  work: opencodeWork,
  formats: [opencode, opencodeDatabase],
}
