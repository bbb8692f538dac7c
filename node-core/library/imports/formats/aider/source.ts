import type { SourceDescriptor } from '../format.ts'
import { aider } from './aider.ts'
import { aiderWork } from './work.ts'

export const aiderSource: SourceDescriptor = {
  number: 20,
  source: 'aider',
  name: 'Aider',
  steps: { messages: ['aider', 'hidden'] },
  files: { hidden: ['.aider.chat.history.md'] },
  work: aiderWork,
  formats: [aider],
}
