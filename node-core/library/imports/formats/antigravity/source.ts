import type { SourceDescriptor } from '../format.ts'
import { antigravity } from './antigravity.ts'
import { antigravityWork } from './work.ts'

export const antigravitySource: SourceDescriptor = {
  number: 25,
  source: 'antigravity',
  name: 'Antigravity',
  steps: { messages: ['watch'] },
  folders: [
    { program: 'antigravity', name: 'Antigravity', paths: ['~/.gemini/antigravity/brain', '~/.gemini/antigravity-cli/brain'] },
  ],
  files: { hidden: ['.system_generated'] },
  work: antigravityWork,
  formats: [antigravity],
}
