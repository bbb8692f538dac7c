import { createElement as h, type ReactNode } from 'react'
import { type ChangedFile, type FileChange, totalChanges } from '../../text/tools/changes.ts'
import { CodeFrame, coloured, languageOfPath } from '../code/frame.ts'
import { Code, useKit, useText } from '../kit.ts'

/** Lines added and removed. */
export function Counts({ files }: { files: readonly ChangedFile[] }): ReactNode {
  const text = useText()
  const sum = (key: 'added' | 'removed'): number => files.reduce((total, file) => total + file[key], 0)
  if (files.every(({ deleted }) => deleted)) return h('span', { className: 'v-counts t-deletion' }, text('content.step.deleted'))
  return h(
    'span',
    { className: 'v-counts', dir: 'ltr' },
    h('span', { className: 't-addition' }, `+${sum('added')}`),
    sum('removed') > 0 && h('span', { className: 'v-removed' }, ` −${sum('removed')}`),
  )
}

/** An edit as a diff, or a written file as code, under the file's name. */
export function Change({ change, id }: { change: FileChange; id: string }): ReactNode {
  const { path, written, lines } = change
  if (written !== undefined) return h(Code, { code: written.trimEnd(), language: languageOfPath(path), name: path, id })
  const tools = h(Counts, { files: totalChanges([change]) })
  return h(CodeFrame, { label: path, tools }, lines.length > 0 && h(Diff, change))
}

function Diff({ path, lines }: FileChange): ReactNode {
  const runs = useKit().useHighlight(lines.map((line) => line.slice(1)).join('\n'), languageOfPath(path))
  let end = 0
  const rows = lines.map((line, key) => {
    const start = end
    end += line.length
    if (line[0] === '@') return h('span', { key, className: 'v-hunk' }, line.slice(1).trim() || '⋯')
    return h(line[0] === '+' ? 'ins' : line[0] === '-' ? 'del' : 'span', { key }, coloured(line.slice(1), runs, start))
  })
  return h('pre', { className: 'v-diff', dir: 'ltr' }, rows)
}

/** Lists files by their paths below the folder that they share. */
export function ChangedFiles({ files }: { files: readonly ChangedFile[] }): ReactNode {
  let folder = /^.*[\\/]/.exec(files[0]?.path ?? '')?.[0] ?? ''
  while (folder && !files.every(({ path }) => path.startsWith(folder))) folder = /^.*[\\/]/.exec(folder.slice(0, -1))?.[0] ?? ''
  const items = files.map((file) =>
    h('li', { key: file.path }, h('code', { dir: 'ltr' }, file.path.slice(folder.length)), h(Counts, { files: [file] })),
  )
  return h('ul', { className: 'v-files' }, items)
}
