import type { SourceDescriptor } from '../format.ts'
import { LOCAL } from '../shared/folders.ts'
import { hermes } from './hermes.ts'
import { hermesWork } from './work.ts'

export const hermesSource: SourceDescriptor = {
  number: 31,
  source: 'hermes',
  name: 'Hermes Agent',
  steps: { messages: ['watch'] },
  folders: [{ program: 'hermes', name: 'Hermes Agent', paths: ['{HERMES_HOME|~/.hermes}', `${LOCAL}/hermes`] }],
  files: { database: { name: String.raw`state\.db`, sessionIds: { 'sessions': 'SELECT id FROM sessions' } } },
  work: hermesWork,
  formats: [hermes],
}
