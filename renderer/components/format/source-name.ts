import type { Source } from '../../../node-core/contract/content.ts'
import type { Text } from '../../app/language/language.tsx'

/** The services' own names, the same in every language. */
export const sourceNames: Readonly<Record<Exclude<Source, 'transcript'>, string>> = {
  'vivim': 'VIVIM',
  'chatgpt': 'ChatGPT',
  'claude': 'Claude',
  'gemini': 'Gemini',
  'claude-code': 'Claude Code',
  'codex': 'Codex',
  'openwebui': 'Open WebUI',
  'librechat': 'LibreChat',
  'deepseek': 'DeepSeek',
  'grok': 'Grok',
  'copilot': 'Copilot',
  'lechat': 'Le Chat',
  'lmstudio': 'LM Studio',
  'jan': 'Jan',
  'qwen-code': 'Qwen Code',
  'gemini-cli': 'Gemini CLI',
  'ai-studio': 'Google AI Studio',
  'cursor': 'Cursor',
  'github-copilot': 'GitHub Copilot',
  'opencode': 'opencode',
  'aider': 'Aider',
  'sillytavern': 'SillyTavern',
  'perplexity': 'Perplexity',
  'pi': 'pi',
  'antigravity': 'Antigravity',
  'cline': 'Cline / Roo Code',
  'goose': 'Goose',
  'zed': 'Zed',
  'qwen': 'Qwen',
}

/** A text that names no service is called “Pasted”. */
export const sourceName = (source: Source, text: Text): string =>
  source === 'transcript' ? text('imports.pasted') : sourceNames[source]
