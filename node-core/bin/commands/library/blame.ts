/** `vivim blame`: from lines of a file to the turns that wrote them. */
import { readFile, stat } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { type Blame, MAX_BLAME_LINES } from '../../../contract/api/library/sessions.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { day, oneLine } from '../../cli/format.ts'
import type { Terminal } from '../../cli/terminal.ts'
import { workingFolder } from '../../cli/working-folder.ts'

const MAX_FILE_BYTES = 20 * 1024 * 1024
/** So many lines on each side tell a common line from its copies. */
const NEIGHBOURS = 6
const MAX_NEIGHBOUR_LENGTH = 2000

async function readRange(place: string): Promise<{ path: string; first: number; lines: string[]; last: number }> {
  const [, file, from, to = from] = /^(.+):(\d{1,9})(?:[-,](\d{1,9}))?$/s.exec(place) ?? []
  if (!file) throw new VivimError('bad-request', 'Give a file and a line or a range, such as src/app.ts:12 or src/app.ts:12-30.')
  const [path, first, last] = [resolve(workingFolder(), file), Number(from), Number(to)]
  const found = await stat(path).catch(() => undefined)
  if (!found?.isFile()) throw new VivimError('not-found', `There is no file ${path}.`)
  if (found.size > MAX_FILE_BYTES) throw new VivimError('too-large', 'The file is larger than 20 MB.')
  const lines = (await readFile(path, 'utf8')).replace(/\r?\n$/, '').split(/\r?\n/)
  if (first < 1 || last < first || last > lines.length)
    throw new VivimError('bad-request', `The file has the lines 1 to ${lines.length}.`)
  if (last - first >= MAX_BLAME_LINES) throw new VivimError('bad-request', `A range can have ${MAX_BLAME_LINES} lines.`)
  return { path, first, last, lines }
}

/** Such as “lines 3-5, 9”. */
function ranges(numbers: readonly number[]): string {
  const starts = numbers.flatMap((number, at) => (numbers[at - 1] === number - 1 ? [] : at))
  const spans = starts.map((at, n) => [...new Set([numbers[at], numbers[(starts[n + 1] ?? numbers.length) - 1]])].join('-'))
  return `${numbers.length > 1 ? 'lines' : 'line'} ${spans.join(', ')}`
}

function print(terminal: Terminal, { items, unknown, common }: Omit<Blame, 'pending'>): void {
  for (const { lines, time, source, title, prompt, explanation, ended, link } of items) {
    terminal.print(terminal.bold(oneLine(title ?? 'Untitled')))
    terminal.print(terminal.dim([ranges(lines), source, ...(time === null ? [] : [day(time)])].join(' · ')))
    for (const [label, text] of Object.entries({ Asked: prompt, Why: explanation, Ended: ended }))
      if (text) terminal.print(`  ${`${label}:`.padEnd(7)}${oneLine(text)}`)
    terminal.print(`  ${terminal.dim(link)}\n`)
  }
  if (unknown.length > 0) terminal.print(`No stored edit wrote ${ranges(unknown)}.`)
  if (common.length > 0) terminal.print(`Too common to tell: ${ranges(common)}.`)
  if (items.length + unknown.length + common.length === 0) terminal.print('There is only white space there.')
}

export const blameCommand = command({
  name: 'blame',
  summary: 'names the turns of sessions that wrote lines of a file',
  words: 'FILE:LINE',
  least: 1,
  options: {},
  examples: [
    ['blame src/app.ts:12', 'the prompt and the explanation behind a line'],
    ['blame src/app.ts:12-30 --json', 'a range, for scripts'],
  ],
  more: 'It compares the text with the stored edits of the file’s project, and runs no git.',
  async run({ words: [place = ''], context }) {
    const { terminal, signal } = context
    const { path, first, last, lines } = await readRange(place)
    await using node = await context.read()
    const { project } = await node.call('projects.resolve', { folder: dirname(path) }, signal)
    const around = (from: number, to: number): string =>
      lines
        .slice(Math.max(0, from), to)
        .map((line) => line.slice(0, MAX_NEIGHBOUR_LENGTH))
        .join('\n')
    const asked = lines.slice(first - 1, last)
    const request = {
      path,
      text: `${asked.join('\n')}\n`,
      before: around(first - 1 - NEIGHBOURS, first - 1),
      after: around(last, last + NEIGHBOURS),
    }
    let found: Blame = { items: [], unknown: asked.map((_, at) => at + 1), common: [], pending: 1 }
    if (!project) terminal.say('The library has no sessions of this folder.')
    while (project && found.pending > 0) {
      found = await node.call('projects.blame', { project: project.id, ...request }, signal)
      if (found.pending > 0) terminal.say(`Reading the project’s sessions for the first time: ${found.pending} left.`)
    }
    const inFile = (numbers: readonly number[]): number[] => numbers.map((number) => number + first - 1)
    const items = found.items.map((item) => ({ ...item, lines: inFile(item.lines) }))
    const result = { items, unknown: inFile(found.unknown), common: inFile(found.common) }
    if (terminal.json) terminal.printJson(result)
    else print(terminal, result)
    return 0
  },
})
