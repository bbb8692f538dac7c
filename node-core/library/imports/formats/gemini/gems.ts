/** Imports Takeout's list of Gems, each as a document. A Gem is a run of bold labels in the account's language, and its name is first. */
import { decodeHTML } from 'entities'
import type { Conversation } from '../../../../contract/content.ts'
import { baseName, headText } from '../detect.ts'
import type { ExportFile, ExportSource, Format } from '../format.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { markdownText } from '../shared/markdown-lines.ts'

const label = /<b>([^<>]{1,60}?)[:：]\s*<\/b>/
const plain = (html: string): string => decodeHTML(html.replace(/<br\s*\/?>/gi, '\n').replace(/<[^<>]*>/g, '')).trim()

async function listsIn({ files }: ExportSource): Promise<ExportFile[]> {
  const lists: ExportFile[] = []
  for (const file of files)
    if (baseName(file.path) === 'gemini_gems_data.html' && label.test(await headText(file))) lists.push(file)
  return lists
}

function* gemsIn(html: string): Generator<Conversation> {
  const [, ...pieces] = html.split(label)
  const gems: { name: string; fields: [label: string, text: string][] }[] = []
  for (let at = 0; at < pieces.length; at += 2) {
    const [name = '', value = ''] = pieces.slice(at, at + 2).map(plain)
    if (pieces[at] === pieces[0]) gems.push({ name: value, fields: [] })
    else if (value) gems.at(-1)?.fields.push([name, value])
  }
  // Gems have no ids, and two may have one name.
  for (const [title, namesakes] of Map.groupBy(gems, ({ name }) => name))
    for (const [number, { fields }] of namesakes.entries()) {
      const messages = fields.map(([author, text], at) =>
        buildMessage('system', [{ type: 'text', text }], { id: `field-${at}`, author }),
      )
      const conversation = linearConversation('gemini', messages, { key: `gem:${digestOf([title, number])}`, title })
      if (conversation) yield { ...conversation, extra: { kind: 'project' } }
    }
}

export const geminiGems: Format = {
  source: 'gemini',
  name: 'gemini-gems',
  detect: async (source) => ((await listsIn(source)).length > 0 ? 1 : 0),
  async *read(source, { signal }) {
    for (const file of await listsIn(source))
      for (const conversation of gemsIn(await markdownText(file, signal)))
        yield { type: 'conversation', ref: file.path, conversation }
  },
}
