import type { SourceDescriptor } from '../format.ts'
import { kimiCode } from './kimi-code.ts'
import { kimiCodeWork } from './work.ts'

export const kimiCodeSource: SourceDescriptor = {
  number: 32,
  source: 'kimi-code',
  name: 'Kimi Code',
  steps: { messages: ['folder', 'hidden'], folder: '~/.kimi-code/sessions' },
  folders: [{ program: 'kimi-code', name: 'Kimi Code', paths: ['{KIMI_CODE_HOME|~/.kimi-code}/sessions'] }],
  files: { manifest: String.raw`state\.json`, hidden: ['.kimi-code'] },
  work: kimiCodeWork,
  formats: [kimiCode],
}
