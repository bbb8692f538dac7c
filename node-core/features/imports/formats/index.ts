/** The format registry. To add a format, export a `Format` from a new subfolder and list it here. */

import { importReason } from '../../../contract/import-reasons.ts'
import { importError } from '../reading/errors.ts'
import { aiStudio } from './ai-studio/ai-studio.ts'
import { aider } from './aider/aider.ts'
import { chatgpt } from './chatgpt/chatgpt.ts'
import { claude } from './claude/claude.ts'
import { claudeCode } from './claude-code/claude-code.ts'
import { codex } from './codex/codex.ts'
import { copilot } from './copilot/copilot.ts'
import { cursor } from './cursor/cursor.ts'
import { deepseek } from './deepseek/deepseek.ts'
import type { ExportSource, Format } from './format.ts'
import { gemini } from './gemini/gemini.ts'
import { geminiCli } from './gemini-cli/gemini-cli.ts'
import { copilotCli } from './github-copilot/cli.ts'
import { vscodeChat } from './github-copilot/vscode.ts'
import { grok } from './grok/grok.ts'
import { jan } from './jan/jan.ts'
import { lechat } from './lechat/lechat.ts'
import { librechat } from './librechat/librechat.ts'
import { lmstudio } from './lmstudio/lmstudio.ts'
import { opencode } from './opencode/opencode.ts'
import { openwebui } from './openwebui/openwebui.ts'
import { qwenCode } from './qwen-code/qwen-code.ts'
import { sillytavern } from './sillytavern/sillytavern.ts'
import { markdown, perplexity } from './transcript/markdown.ts'
import { plainMessages } from './transcript/messages.ts'
import { vivim } from './vivim/vivim.ts'

/** Earlier entries win ties in {@link detectFormat}. */
export const formats: readonly Format[] = [
  vivim,
  chatgpt,
  claude,
  gemini,
  deepseek,
  qwenCode,
  claudeCode,
  codex,
  openwebui,
  librechat,
  grok,
  copilot,
  lechat,
  lmstudio,
  jan,
  geminiCli,
  aiStudio,
  cursor,
  vscodeChat,
  copilotCli,
  opencode,
  sillytavern,
  aider,
  perplexity,
  markdown,
  plainMessages,
]

/** Detects a source's format. Errors: `import-unknown-format`, `import-empty`. */
export async function detectFormat(source: ExportSource): Promise<Format> {
  if (source.files.length === 0) throw importError('import-empty', source.name, importReason('no-files'))
  let surest: Format | undefined
  let most = 0
  for (const format of formats) {
    const certainty = await format.detect(source)
    if (certainty <= most) continue
    surest = format
    most = certainty
  }
  if (surest) return surest
  const known = formats.map(({ name }) => name).join(', ')
  throw importError('import-unknown-format', source.name, importReason('no-format', { formats: known }))
}
