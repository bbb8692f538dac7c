/** Export instructions for each service. */
import { Disclosure, DisclosureContent, DisclosureProvider } from '@ariakit/react'
import { ChevronRight } from 'lucide-react'
import type { Source } from '../../node-core/contract/content.ts'
import { useText } from '../app/language/language.tsx'
import type { MessageId } from '../messages/shape.ts'
import { CodeLine } from './command.tsx'
import { sourceName } from './format/source-name.ts'
import css from './service-steps.module.css'

interface Service {
  readonly source: Source
  readonly steps: readonly MessageId[]
  /** The service's export page. */
  readonly page?: string
  /** The local conversation folder on Unix and on Windows. */
  readonly folder?: readonly [string, string]
}

/** Most commonly used first. */
const services: readonly Service[] = [
  {
    source: 'chatgpt',
    page: 'https://chatgpt.com/#settings/DataControls',
    steps: ['imports.steps.chatgpt.1', 'imports.steps.chatgpt.2', 'imports.steps.chatgpt.3'],
  },
  {
    source: 'claude',
    page: 'https://claude.ai/settings/data-privacy-controls',
    steps: ['imports.steps.claude.1', 'imports.steps.claude.2', 'imports.steps.claude.3'],
  },
  {
    source: 'gemini',
    page: 'https://takeout.google.com/settings/takeout/custom/my_activity',
    steps: ['imports.steps.gemini.1', 'imports.steps.gemini.2', 'imports.steps.gemini.3', 'imports.steps.gemini.4'],
  },
  {
    source: 'claude-code',
    folder: ['~/.claude/projects', '%USERPROFILE%\\.claude\\projects'],
    steps: ['imports.steps.claude-code.1', 'imports.steps.hidden', 'imports.steps.claude-code.2'],
  },
  {
    source: 'codex',
    folder: ['~/.codex/sessions', '%USERPROFILE%\\.codex\\sessions'],
    steps: ['imports.steps.codex.1', 'imports.steps.hidden'],
  },
  {
    source: 'copilot',
    page: 'https://account.microsoft.com/privacy/copilot',
    steps: ['imports.steps.copilot.1', 'imports.steps.copilot.2'],
  },
  {
    source: 'deepseek',
    page: 'https://chat.deepseek.com/',
    steps: ['imports.steps.deepseek.1', 'imports.steps.deepseek.2'],
  },
  { source: 'grok', page: 'https://accounts.x.ai/data', steps: ['imports.steps.grok.1', 'imports.steps.grok.2'] },
  {
    source: 'lechat',
    page: 'https://admin.mistral.ai/account/export',
    steps: ['imports.steps.lechat.1', 'imports.steps.lechat.2'],
  },
  { source: 'openwebui', steps: ['imports.steps.openwebui.1', 'imports.steps.openwebui.2'] },
  { source: 'librechat', steps: ['imports.steps.librechat.1', 'imports.steps.librechat.2'] },
  {
    source: 'lmstudio',
    folder: ['~/.lmstudio/conversations', '%USERPROFILE%\\.lmstudio\\conversations'],
    steps: ['imports.steps.lmstudio.1', 'imports.steps.hidden'],
  },
  { source: 'jan', steps: ['imports.steps.jan.1', 'imports.steps.jan.2'] },
  {
    source: 'qwen-code',
    folder: ['~/.qwen/projects', '%USERPROFILE%\\.qwen\\projects'],
    steps: ['imports.steps.folder', 'imports.steps.hidden'],
  },
  {
    source: 'gemini-cli',
    folder: ['~/.gemini/tmp', '%USERPROFILE%\\.gemini\\tmp'],
    steps: ['imports.steps.folder', 'imports.steps.hidden'],
  },
  { source: 'ai-studio', steps: ['imports.steps.ai-studio'] },
  {
    source: 'cursor',
    folder: ['~/.cursor/projects', '%USERPROFILE%\\.cursor\\projects'],
    steps: ['imports.steps.folder', 'imports.steps.hidden'],
  },
  {
    source: 'github-copilot',
    folder: ['~/.copilot/session-state', '%USERPROFILE%\\.copilot\\session-state'],
    steps: ['imports.steps.github-copilot', 'imports.steps.hidden'],
  },
  { source: 'opencode', steps: ['imports.steps.watch', 'imports.steps.opencode'] },
  { source: 'cline', steps: ['imports.steps.watch'] },
  { source: 'goose', steps: ['imports.steps.watch'] },
  { source: 'zed', steps: ['imports.steps.watch'] },
  { source: 'pi', steps: ['imports.steps.watch'] },
  { source: 'antigravity', steps: ['imports.steps.watch'] },
  { source: 'aider', steps: ['imports.steps.aider', 'imports.steps.hidden'] },
  { source: 'sillytavern', steps: ['imports.steps.sillytavern'] },
  { source: 'perplexity', steps: ['imports.steps.perplexity'] },
  { source: 'vivim', steps: ['imports.steps.vivim.1', 'imports.steps.vivim.2'] },
]

const isWindows = /Windows/.test(navigator.userAgent)

/** One disclosure for each service. */
export function ServiceSteps() {
  const text = useText()
  return (
    <ul className={css.services}>
      {services.map(({ source, steps, page, folder }) => (
        <li key={source}>
          <DisclosureProvider>
            <Disclosure className={css.name}>
              <ChevronRight size={16} strokeWidth={1.75} aria-hidden />
              {sourceName(source, text)}
            </Disclosure>
            <DisclosureContent className={css.steps}>
              <ol>
                {steps.map((step) => (
                  <li key={step}>{text(step)}</li>
                ))}
              </ol>
              {folder && <CodeLine line={folder[isWindows ? 1 : 0]} />}
              {page && (
                <p>
                  <a href={page} target="_blank" rel="noopener noreferrer">
                    {text('imports.steps.open', { service: sourceName(source, text) })}
                  </a>
                </p>
              )}
            </DisclosureContent>
          </DisclosureProvider>
        </li>
      ))}
    </ul>
  )
}
