import type { SourceDescriptor } from '../format.ts'
import { grokBuild } from './grok-build.ts'
import { grokBuildWork } from './work.ts'

export const grokBuildSource: SourceDescriptor = {
  number: 34,
  source: 'grok-build',
  name: 'Grok Build',
  steps: { messages: ['folder', 'hidden'], folder: '~/.grok/sessions' },
  folders: [{ program: 'grok-build', name: 'Grok Build', paths: ['{GROK_HOME|~/.grok}/sessions'] }],
  files: {
    manifest: String.raw`summary\.json`,
    companions: String.raw`(?:updates|rewind_points|prompt_history|hunk_records)\.jsonl|[\da-f-]{36}/(?:events\.jsonl|(?:signals|prompt_context|resources_state|plan|meta)\.json|system_prompt\.txt)`,
    hidden: ['.grok'],
  },
  work: grokBuildWork,
  formats: [grokBuild],
}
