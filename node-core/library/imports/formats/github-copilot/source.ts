import type { SourceDescriptor } from '../format.ts'
import { copilotCli } from './cli.ts'
import { vscodeChat } from './vscode.ts'
import { githubCopilotWork } from './work.ts'

export const githubCopilotSource: SourceDescriptor = {
  number: 18,
  source: 'github-copilot',
  name: 'GitHub Copilot',
  steps: { messages: ['github-copilot', 'hidden'], folder: '~/.copilot/session-state' },
  folders: [{ program: 'github-copilot', name: 'GitHub Copilot', paths: ['~/.copilot/session-state'] }],
  files: { companions: String.raw`workspace\.(?:json|yaml)`, hidden: ['.copilot'] },
  work: githubCopilotWork,
  formats: [vscodeChat, copilotCli],
}
