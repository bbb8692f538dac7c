import type { SourceDescriptor } from '../format.ts'
import { geminiCli } from './gemini-cli.ts'
import { geminiCliWork } from './work.ts'

export const geminiCliSource: SourceDescriptor = {
  number: 15,
  source: 'gemini-cli',
  name: 'Gemini CLI',
  steps: { messages: ['folder', 'hidden'], folder: '~/.gemini/tmp' },
  folders: [{ program: 'gemini-cli', name: 'Gemini CLI', paths: ['~/.gemini/tmp'] }],
  files: {
    sessions: String.raw`session-.*\.json`,
    companions: String.raw`logs\.json|\.project_root`,
    hidden: ['.gemini', '.project_root'],
  },
  work: geminiCliWork,
  formats: [geminiCli],
}
