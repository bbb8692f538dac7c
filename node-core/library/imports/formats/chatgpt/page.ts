/** Imports the `chat.html` of a ChatGPT export when it comes without the rest. A script in it holds the same conversations. */
import { memoryFile } from '../../reading/export-file.ts'
import { headText } from '../detect.ts'
import type { Format } from '../format.ts'
import { markdownText } from '../shared/markdown-lines.ts'
import { chatgpt } from './chatgpt.ts'

export const isExportPage = (head: string): boolean => /^\s*</.test(head) && /\bvar jsonData = \[/.test(head)

export const chatgptPage: Format = {
  source: 'chatgpt',
  name: 'chatgpt-page',
  // Less than certain, so that it is passed over beside `conversations.json`.
  detect: async ({ files: [file, other] }) => (file && !other && isExportPage(await headText(file)) ? 0.5 : 0),
  async *read({ name, files }, context) {
    for (const file of files) {
      const json = /\bvar jsonData = (\[[^\n]*\])/.exec(await markdownText(file, context.signal))?.[1] ?? ''
      yield* chatgpt.read({ name, files: [memoryFile(file.path, Buffer.from(json))] }, context)
    }
  },
}
