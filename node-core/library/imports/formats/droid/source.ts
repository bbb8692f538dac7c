import type { SourceDescriptor } from '../format.ts'
import { droid } from './droid.ts'
import { droidWork } from './work.ts'

export const droidSource: SourceDescriptor = {
  number: 33,
  source: 'droid',
  name: 'Droid',
  steps: { messages: ['folder', 'hidden'], folder: '~/.factory/sessions' },
  folders: [{ program: 'droid', name: 'Droid', paths: ['~/.factory/sessions'] }],
  files: { companions: String.raw`[\da-f-]{36}\.settings\.json(?:\.bak)?`, hidden: ['.factory'] },
  work: droidWork,
  formats: [droid],
}
