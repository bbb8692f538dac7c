import type { SourceDescriptor } from '../format.ts'
import { codexAppCopy } from './app-copy.ts'
import { codex } from './codex.ts'
import { codexWork } from './work.ts'

export const codexSource: SourceDescriptor = {
  number: 5,
  source: 'codex',
  name: 'Codex',
  steps: { messages: ['codex.1', 'hidden'], folder: '~/.codex/sessions' },
  folders: [
    { program: 'codex', name: 'Codex', paths: ['{CODEX_HOME|~/.codex}/sessions'] },
    { program: 'codex-archive', name: 'Codex (archived)', paths: ['{CODEX_HOME|~/.codex}/archived_sessions'] },
  ],
  files: { sessions: String.raw`rollout-.*\.json`, companions: String.raw`session_index\.jsonl`, hidden: ['.codex'] },
  work: codexWork,
  formats: [codex, codexAppCopy],
}
