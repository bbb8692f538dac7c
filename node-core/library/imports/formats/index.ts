/** The format registry. To add a format, export a `Format` from a new subfolder and list it here. */

import { importReason } from '../../../contract/library/import-reasons.ts'
import { looksLikeDatabase, openSnapshot } from '../reading/database.ts'
import { importError } from '../reading/errors.ts'
import { aiStudio } from './ai-studio/ai-studio.ts'
import { aider } from './aider/aider.ts'
import { antigravity } from './antigravity/antigravity.ts'
import { capture, savedPage } from './capture/capture.ts'
import { chatgpt } from './chatgpt/chatgpt.ts'
import { chatgptPage } from './chatgpt/page.ts'
import { claude } from './claude/claude.ts'
import { claudeCode } from './claude-code/claude-code.ts'
import { claudeCodeText } from './claude-code/text-export.ts'
import { cline } from './cline/cline.ts'
import { codex } from './codex/codex.ts'
import { copilot } from './copilot/copilot.ts'
import { cursor } from './cursor/cursor.ts'
import { cursorDatabase } from './cursor/database.ts'
import { deepseek } from './deepseek/deepseek.ts'
import { baseName, headText } from './detect.ts'
import type { ExportSource, Format } from './format.ts'
import { gemini } from './gemini/gemini.ts'
import { geminiWorkspace } from './gemini/workspace.ts'
import { geminiCli } from './gemini-cli/gemini-cli.ts'
import { copilotCli } from './github-copilot/cli.ts'
import { vscodeChat } from './github-copilot/vscode.ts'
import { goose } from './goose/goose.ts'
import { grok } from './grok/grok.ts'
import { jan } from './jan/jan.ts'
import { lechat } from './lechat/lechat.ts'
import { librechat } from './librechat/librechat.ts'
import { lmstudio } from './lmstudio/lmstudio.ts'
import { opencodeDatabase } from './opencode/database.ts'
import { opencode } from './opencode/opencode.ts'
import { openwebui, qwen } from './openwebui/openwebui.ts'
import { perplexity } from './perplexity/markdown.ts'
import { perplexityAccount } from './perplexity/perplexity.ts'
import { pi } from './pi/pi.ts'
import { qwenCode } from './qwen-code/qwen-code.ts'
import { answeredText } from './saved.ts'
import { shareFile } from './share-file/share-file.ts'
import { sillytavern } from './sillytavern/sillytavern.ts'
import { inferredList } from './transcript/inferred-list.ts'
import { markdown } from './transcript/markdown.ts'
import { plainMessages } from './transcript/messages.ts'
import { vivim } from './vivim/vivim.ts'
import { zed } from './zed/zed.ts'

/** Earlier entries win ties in {@link detectFormat}. */
export const formats: readonly Format[] = [
  capture,
  vivim,
  shareFile,
  chatgpt,
  chatgptPage,
  claude,
  gemini,
  geminiWorkspace,
  deepseek,
  qwenCode,
  claudeCode,
  codex,
  qwen,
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
  pi,
  antigravity,
  cline,
  cursorDatabase,
  opencodeDatabase,
  goose,
  zed,
  sillytavern,
  aider,
  savedPage,
  perplexity,
  perplexityAccount,
  claudeCodeText,
  markdown,
  plainMessages,
  inferredList,
  answeredText,
]

/** Detects a source's format. Errors: `import-unknown-format`, `import-empty`, and those of a database that cannot be opened. */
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
  await explainUnknown(source)
  const known = formats.map(({ name }) => name).join(', ')
  throw importError('import-unknown-format', source.name, importReason('no-format', { formats: known }))
}

/** Throws a more helpful error for Claude's manifest without its ZIPs, and for a damaged or locked database. */
async function explainUnknown({ files }: ExportSource): Promise<void> {
  for (const file of files.slice(0, 10)) {
    if (files.length === 1 && (await looksLikeDatabase(file))) (await openSnapshot(file))[Symbol.dispose]()
    const head = await headText(file)
    if (/^manifest-.*\.json$/i.test(baseName(file.path)) ? /\.zip|_url"/.test(head) : /"data_files".*"export_url"/s.test(head))
      throw importError('import-unknown-format', file.path, importReason('claude-manifest'))
  }
}
