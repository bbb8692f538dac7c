import type { SourceDescriptor } from '../format.ts'
import { gemini } from './gemini.ts'
import { geminiGems } from './gems.ts'
import { geminiWorkspace } from './workspace.ts'

export const geminiSource: SourceDescriptor = {
  number: 3,
  source: 'gemini',
  name: 'Gemini',
  steps: {
    messages: ['gemini.1', 'gemini.2', 'gemini.3', 'gemini.4'],
    page: 'https://takeout.google.com/settings/takeout/custom/my_activity',
  },
  files: { companions: String.raw`(?:gemini_(?:gems|scheduled_actions)_data|archive_browser)\.html` },
  formats: [gemini, geminiWorkspace, geminiGems],
}
