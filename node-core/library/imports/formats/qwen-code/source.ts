import type { SourceDescriptor } from '../format.ts'
import { qwenCode } from './qwen-code.ts'
import { qwenCodeWork } from './work.ts'

export const qwenCodeSource: SourceDescriptor = {
  number: 14,
  source: 'qwen-code',
  name: 'Qwen Code',
  steps: { messages: ['folder', 'hidden'], folder: '~/.qwen/projects' },
  folders: [{ program: 'qwen-code', name: 'Qwen Code', paths: ['~/.qwen/projects'] }],
  files: { hidden: ['.qwen'] },
  work: qwenCodeWork,
  formats: [qwenCode],
}
