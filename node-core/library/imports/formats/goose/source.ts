import type { SourceDescriptor } from '../format.ts'
import { DATA, ROAMING } from '../shared/folders.ts'
import { goose } from './goose.ts'
import { gooseWork } from './work.ts'

export const gooseSource: SourceDescriptor = {
  number: 27,
  source: 'goose',
  name: 'Goose',
  steps: { messages: ['watch'] },
  folders: [{ program: 'goose', name: 'Goose', paths: [`${DATA}/goose/sessions`, `${ROAMING}/Block/goose/data/sessions`] }],
  files: { database: { name: String.raw`sessions\.db`, sessionIds: { 'sessions': 'SELECT id FROM sessions' } } },
  work: gooseWork,
  formats: [goose],
}
