/** Generates help text from the command definitions. */
import type { Command } from './arguments.ts'
import { globals, type Options } from './options.ts'

/** Top-level help, with one line per command. */
export function overview(commands: readonly Command[]): string {
  const lines = commands.map(({ name, words, summary }) => [`${name} ${words}`.trim(), summary] as const)
  return [
    'vivim: your AI conversations, on your own encrypted node.',
    '',
    'Usage: vivim COMMAND …',
    '',
    ...columns(lines),
    '',
    'Global options:',
    ...optionLines(globals),
    '',
    'Exit codes: 0 success, 1 failure, 2 usage error, 3 partial success.',
    '“vivim COMMAND --help” shows more, with examples.',
  ].join('\n')
}

/** Help for one command or a command group. */
export function helpOf(topic: readonly Command[]): string {
  const [only] = topic
  if (topic.length !== 1 || !only) {
    return [
      ...columns(topic.map(({ name, words, summary }) => [`vivim ${name} ${words}`.trim(), summary] as const)),
      '',
      'Examples:',
      ...columns(topic.flatMap(exampleLines)),
    ].join('\n')
  }
  const { name, words, summary, options, more } = only
  const own = optionLines(options)
  return [
    `vivim ${name}: ${summary}`,
    '',
    `Usage: vivim ${name} ${words}`.trimEnd() + (own.length > 0 ? ' [OPTIONS]' : ''),
    ...(own.length > 0 ? ['', ...own] : []),
    '',
    'Global options:',
    ...optionLines(globals),
    '',
    'Examples:',
    ...columns(exampleLines(only)),
    ...(more ? ['', more] : []),
  ].join('\n')
}

const exampleLines = ({ examples }: Command) => examples.map(([line, does]) => [`vivim ${line}`, does] as const)

const optionLines = (options: Options): string[] =>
  columns(
    Object.entries(options).map(([name, { short, value, multiple, summary }]) => {
      const names = `${short ? `-${short}, ` : ''}--${name}${value ? ` ${value}` : ''}`
      return [names, multiple ? `${summary} (repeatable)` : summary] as const
    }),
  )

/** Lays out two columns. A long left cell pushes the right cell to the next line. */
function columns(rows: readonly (readonly [string, string])[]): string[] {
  const width = Math.min(34, Math.max(0, ...rows.map(([left]) => left.length)))
  return rows.flatMap(([left, right]) =>
    left.length <= width
      ? [`  ${left.padEnd(width)}  ${right}`.trimEnd()]
      : [`  ${left}`, `  ${' '.repeat(width)}  ${right}`.trimEnd()],
  )
}
