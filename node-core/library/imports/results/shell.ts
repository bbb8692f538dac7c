/** Reads what a recorded shell command did to text files. Nothing is run: what is not plain makes the file doubtful. Pure. */
import { posix } from 'node:path'
import type { Change, Documents, Facts } from './documents.ts'

interface Command {
  words: string[]
  output?: { path: string; appends: boolean }
  /** Its here-document. */
  input?: string
  /** The shell would expand something in its words or its input. */
  expands?: boolean
  isPiped?: boolean
}

const token =
  /[ \t]+|\\\n|#[^\n]*|(?<end>&&|\|\||[;|\n()]|&(?!>))|(?<redirect><<<|<<-?|[\d&]?>>?&?|<)|(?<word>(?:[^\s;|&<>()'"\\]|\\.|'[^']*'|"[^"\\]*(?:\\[\s\S][^"\\]*)*")+)|[\s\S]/y
const unquoted = (word: string): string =>
  word.replace(/'([^']*)'|"([^"\\]*(?:\\[\s\S][^"\\]*)*)"|\\(.)/g, (_, single?: string, double?: string, one?: string) =>
    double === undefined ? (single ?? one ?? '') : double.replace(/\\(["\\$`])/g, '$1'),
  )

/** The lines from `from` up to the one that is `delimiter`, and the position after that. */
function hereDocument(script: string, from: number, delimiter: string, stripsTabs: boolean): [string, number] {
  let body = ''
  let at = from
  while (at < script.length) {
    const end = script.indexOf('\n', at) + 1 || script.length
    const line = stripsTabs ? script.slice(at, end).replace(/^\t+/, '') : script.slice(at, end)
    at = end
    if (line.replace(/\r?\n$/, '') === delimiter) break
    body += line
  }
  return [body, at]
}

function commandsIn(script: string): Command[] {
  let command: Command = { words: [] }
  const commands = [command]
  const awaited: { command: Command; word: string; stripsTabs: boolean }[] = []
  let operator: string | undefined
  for (let at = 0; at < script.length;) {
    token.lastIndex = at
    const { end, redirect, word } = token.exec(script)?.groups ?? {}
    at = token.lastIndex
    if (word !== undefined) {
      if (operator === '<<' || operator === '<<-') awaited.push({ command, word, stripsTabs: operator === '<<-' })
      else if (/^[1&]?>>?$/.test(operator ?? '')) command.output = { path: unquoted(word), appends: !!operator?.endsWith('>>') }
      else if (!operator) command.words.push(unquoted(word))
      if (/[$`]/.test(word.replace(/'[^']*'|\\./g, ''))) command.expands = true
      operator = undefined
    }
    operator = redirect ?? operator
    for (const one of end === '\n' ? awaited.splice(0) : []) {
      const [body, next] = hereDocument(script, at, unquoted(one.word), one.stripsTabs)
      const isQuoted = /['"\\]/.test(one.word)
      if (!isQuoted && /`|\$[\w{(]/.test(body.replace(/\\./g, ''))) one.command.expands = true
      one.command.input = isQuoted ? body : body.replace(/\\([\\$`])/g, '$1')
      at = next
    }
    if (end === undefined) continue
    command = { words: [], isPiped: end === '|' }
    commands.push(command)
  }
  return commands
}

const looking = /^(?:cat|ls|head|tail|wc|grep|rg|stat|file|du|diff|echo|printf|test|\[|mkdir|chmod|open|sha\d+sum|md5sum)$/
const onlyLooks = ([program = '', ...rest]: readonly string[]): boolean =>
  looking.test(program) ||
  (program === 'git' && /^(?:add|commit|diff|log|show|status)$/.test(rest[0] ?? '')) ||
  (program === 'sed' && !rest.some((word) => /^-[a-zA-Z]*i|^--in-place/.test(word)))

/** The known files that a command names, also by a wildcard or inside a script that it runs. */
function filesNamedBy({ words, input = '' }: Command, documents: Documents, resolve: (path: string) => string): string[] {
  const isEditor = /^(?:sed|perl|awk)$/.test(words[0] ?? '')
  const scripts = isEditor ? [] : words.slice(0, 3).map(resolve)
  const run = scripts.filter((path) => /\.(?:py|[cm]?[jt]s|sh|rb|pl)$/.test(path))
  const code = [...words, input, ...run.map((path) => documents.get(path)?.text ?? '')].join('\n')
  const endings = words.flatMap((word) => /\*([\w.]*)$/.exec(word)?.[1] ?? [])
  return documents
    .keys()
    .filter((path) => path.startsWith('/'))
    .filter((path) => !run.includes(path) && (code.includes(posix.basename(path)) || endings.some((one) => path.endsWith(one))))
}

/** What a command prints, if that is plain. */
function printedBy({ words: [program, ...rest], input }: Command): string | undefined {
  if (program === 'tee' || (program === 'cat' && rest.every((word) => word === '-'))) return input
  if (program === 'echo' && !rest[0]?.startsWith('-')) return `${rest.join(' ')}\n`
  const isPlain = program === 'printf' && rest.length === 1 && !/%|\\[^n]/.test(rest[0] ?? '')
  return isPlain ? rest[0]?.replaceAll('\\n', '\n') : undefined
}

export interface ShellCall {
  script: string
  folder: string
  /** Some of its commands may then not have run. */
  hasFailed: boolean
  factsOf(path: string): Facts
}

/** Each change is yielded before the next command is read, so the caller must apply it to `documents` at once. */
export function* shellChanges({ script, folder, hasFailed, factsOf }: ShellCall, documents: Documents): Generator<Change> {
  const resolve = (path: string): string => posix.resolve(folder, path)
  const doubted = (key: string): Change => ({ type: 'noted', key, facts: { doubt: 'changed-by-command' } })
  let piped: { text: string | undefined; expands: boolean | undefined } | undefined
  for (const command of commandsIn(script)) {
    const { words, isPiped } = command
    const [program, ...rest] = words
    const paths = rest.filter((word) => !word.startsWith('-'))
    const text = printedBy(isPiped && piped?.text !== undefined ? { input: piped.text, ...command } : command)
    const expands = command.expands || (isPiped && piped?.expands)
    piped = { text, expands }
    const facts = (key: string): Facts => ({ ...factsOf(key), doubt: hasFailed || expands ? 'changed-by-command' : undefined })
    const output = program === 'tee' && paths[0] ? { path: paths[0], appends: rest.includes('-a') } : command.output
    if (program === 'cd') folder = resolve(paths[0] ?? '.')
    else if (program === 'cp' || program === 'mv') {
      const target = paths.pop() ?? ''
      for (const from of paths.flatMap((path) => matching(resolve(path), documents))) {
        const isFolder = paths.length > 1 || target.endsWith('/') || (!posix.extname(target) && posix.extname(from) !== '')
        const key = resolve(isFolder ? posix.join(target, posix.basename(from)) : target)
        yield { type: 'copied', key, from, facts: facts(key) }
      }
    } else if (program !== 'tee' && program !== 'rm' && !onlyLooks(words))
      yield* filesNamedBy(command, documents, resolve).map(doubted)
    if (!output || output.path.startsWith('/dev/')) continue
    const key = resolve(output.path)
    if (program === 'cat' && paths.length === 1 && !output.appends && text === undefined)
      yield { type: 'copied', key, from: resolve(paths[0] ?? ''), facts: facts(key) }
    else if (text === undefined) yield doubted(key)
    else if (output.appends) yield { type: 'patched', key, passage: text, edit: (before) => before + text, facts: facts(key) }
    else yield { type: 'written', key, text, facts: facts(key) }
  }
}

/** The path itself, or the known files that its one wildcard matches. */
function matching(path: string, documents: Documents): string[] {
  const [start = '', end] = path.split('*')
  if (end === undefined) return [path]
  return documents.keys().filter((key) => key.startsWith(start) && key.endsWith(end) && !key.includes('/', start.length))
}
