import type { SourceDescriptor } from '../format.ts'
import { claudeCode } from './claude-code.ts'
import { claudeCodeWork } from './work.ts'

export const claudeCodeSource: SourceDescriptor = {
  number: 4,
  source: 'claude-code',
  name: 'Claude Code',
  steps: { messages: ['claude-code.1', 'hidden', 'claude-code.2'], folder: '~/.claude/projects' },
  folders: [{ program: 'claude-code', name: 'Claude Code', paths: ['{CLAUDE_CONFIG_DIR|~/.claude}/projects'] }],
  files: { companions: String.raw`sessions-index\.json|history\.jsonl|agent-[^/]*\.meta\.json`, hidden: ['.claude'] },
  work: claudeCodeWork,
  formats: [claudeCode],
}
