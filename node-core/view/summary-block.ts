/** The files, the commits or one fix of a post's summary. Each is one folded line, so that the conversation stays in view. */
import { Files, GitCommitHorizontal, Wrench } from 'lucide-react'
import { createElement as h, type ReactNode } from 'react'
import { summaryNames } from '../text/tools/shared-summary.ts'
import { Fold } from './fold.ts'
import { useText } from './kit.ts'
import type { Unit } from './unit.ts'

const withoutFolders = (line = ''): string => line.replace(/^\S*[\\/]/, '')

const blocks = [
  {
    name: summaryNames.file,
    label: 'content.summary.files',
    icon: Files,
    gist: (lines: string[]) => lines.map((line) => withoutFolders(line).replace(/ \+\d+ −\d+$/, '')).join(', '),
  },
  {
    name: summaryNames.commit,
    label: 'content.summary.commits',
    icon: GitCommitHorizontal,
    gist: (lines: string[]) => lines.map((line) => line.replace(/^\w+ /, '')).join('; '),
  },
  // The command comes before the error.
  { name: summaryNames.fix, label: 'content.summary.fix', icon: Wrench, gist: (lines: string[]) => withoutFolders(lines[1]) },
] as const

type Block = (typeof blocks)[number]
export const summaryBlockOf = (name: string | undefined): Block | undefined => blocks.find((block) => block.name === name)

export function SummaryBlock({ unit: { id, code, text: written }, block }: { unit: Unit; block: Block }): ReactNode {
  const text = useText()
  const shown = code ?? written
  return h(Fold, {
    id,
    icon: block.icon,
    title: text(block.label),
    summary: block.gist(shown.split('\n', 30)),
    inside: () => h('pre', { className: 'v-html', dir: 'ltr' }, shown),
  })
}
