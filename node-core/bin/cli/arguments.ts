/** Declarative command definitions, used for both argument parsing and `--help`. */
import { parseArgs } from 'node:util'
import { VivimError } from '../../contract/errors.ts'
import type { Context } from './context.ts'
import { type Globals, globals, type Options, type Values } from './options.ts'
import { parseArgument } from './values/validators.ts'

/** 0 success, 1 failure, 2 usage error, 3 partial success. */
export type ExitCode = 0 | 1 | 2 | 3

interface Definition<O extends Options> {
  /** One or two words: `import`, `account new`. */
  readonly name: string
  readonly summary: string
  /** Positional arguments as shown in the help, such as `FILE…`. */
  readonly words?: string
  /** Minimum and maximum number of positional arguments. Default: none. */
  readonly least?: number
  readonly most?: number
  readonly options?: O
  /** Example command lines (without `vivim`) and their descriptions. */
  readonly examples: readonly (readonly [line: string, does: string])[]
  /** Extra help paragraphs. */
  readonly more?: string
  run(call: { values: Values<O>; words: readonly string[]; context: Context }): Promise<ExitCode>
}
export type Command = Omit<Required<Definition<Options>>, 'run' | 'more'> & {
  readonly more: string | undefined
  run(given: RawArguments, context: Context): Promise<ExitCode>
}

/** The given options' values, and the positional arguments. */
export interface RawArguments {
  readonly values: Readonly<Record<string, unknown>>
  readonly words: readonly string[]
}

/** Defines a command, inferring the option types that `run` receives. */
export function command<const O extends Options = Record<never, never>>(definition: Definition<O>): Command {
  const { options, words = '', least = 0, most = least, more, run, ...rest } = definition
  return {
    ...rest,
    words,
    least,
    most,
    more,
    options: options ?? {},
    run: ({ values, words }, context) => run({ values: complete(options ?? {}, values) as Values<O>, words, context }),
  }
}

const complete = (options: Options, values: RawArguments['values']): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(options).map(([name, { type, multiple }]) => [
      name,
      values[name] ?? (type === 'boolean' ? false : multiple ? [] : undefined),
    ]),
  )

export type Parsed =
  | { readonly kind: 'run'; readonly command: Command; readonly given: RawArguments; readonly globals: Globals }
  /** `topic` is one command, a command group, or undefined for the overview. */
  | { readonly kind: 'help'; readonly topic: readonly Command[] | undefined }
  | { readonly kind: 'version' | 'all-commands' }

/** Parses the arguments after the program name. Error: `bad-request` with a usage message. */
export function parseLine(args: readonly string[], commands: readonly Command[]): Parsed {
  const { tokens } = parseArgs({ args: [...args], options: plain(globals), strict: false, allowPositionals: true, tokens: true })
  const named = tokens.filter((token) => token.kind === 'positional')
  const [first, second] = named
  if (!first) {
    if (args.some((arg) => arg === '--version' || arg === '-V')) return { kind: 'version' }
    parseStrict(args, globals)
    return { kind: 'help', topic: undefined }
  }
  const asksHelp = tokens.some((token) => token.kind === 'option' && token.name === 'help')
  if (first.value === 'help' && second?.value === 'all') return { kind: 'all-commands' }
  if (first.value === 'help')
    return {
      kind: 'help',
      topic: topicOf(
        named.slice(1).map(({ value }) => value),
        commands,
      ),
    }
  const double = commands.find(({ name }) => name === `${first.value} ${second?.value}`)
  const found = double ?? commands.find(({ name }) => name === first.value)
  if (asksHelp) return { kind: 'help', topic: topicOf([double?.name ?? first.value], commands) }
  if (!found) return throwUnknownCommand(first.value, commands)
  const own = double && second ? [first.index, second.index] : [first.index]
  const { values, positionals } = parseStrict(
    args.filter((_, index) => !own.includes(index)),
    { ...globals, ...found.options },
    `vivim ${found.name}`,
  )
  checkPositionals(found, positionals)
  return { kind: 'run', command: found, given: { values, words: positionals }, globals: complete(globals, values) as Globals }
}

/** Throws the usage error for an unknown command or a missing subcommand. */
function throwUnknownCommand(first: string, commands: readonly Command[]): never {
  const group = commands.filter(({ name }) => name.startsWith(`${first} `)).map(({ name }) => name.slice(first.length + 1))
  if (group.length > 0) throw new VivimError('bad-request', `“vivim ${first}” needs a subcommand: ${group.join(', ')}.`)
  throw new VivimError('bad-request', `There is no command “${first}”. “vivim help all” lists them.`)
}

function topicOf(words: readonly string[], commands: readonly Command[]): readonly Command[] | undefined {
  const asked = words.slice(0, 2).join(' ')
  if (asked === '') return undefined
  const exact = commands.filter(({ name }) => name === asked || name.startsWith(`${asked} `))
  const topic = exact.length > 0 ? exact : commands.filter(({ name }) => name === words[0] || name.startsWith(`${words[0]} `))
  return topic.length > 0 ? topic : throwUnknownCommand(words[0] ?? '', commands)
}

/** Parses the arguments and every option's value. Error: `bad-request`. */
function parseStrict(args: readonly string[], options: Options, of = 'vivim') {
  let parsed: ReturnType<typeof parseArgs>
  try {
    parsed = parseArgs({ args: [...args], options: plain(options), strict: true, allowPositionals: true })
  } catch (cause) {
    throw new VivimError('bad-request', usageMessage(cause, options, of), { cause })
  }
  const values: Record<string, unknown> = { ...parsed.values }
  for (const [name, option] of Object.entries(options)) {
    if (option.type !== 'string') continue
    const texts = [parsed.values[name] ?? []].flat()
    if (texts.length > (option.most ?? texts.length))
      throw new VivimError('bad-request', `--${name} may be given ${option.most} times, not ${texts.length}.`)
    const read = texts.map((text) => parseArgument(`--${name}`, option.takes, String(text)))
    values[name] = option.multiple ? read : read[0]
  }
  return { values, positionals: parsed.positionals }
}

/** Converts a `parseArgs` error to a usage message. */
function usageMessage(cause: unknown, options: Options, of: string): string {
  const message = cause instanceof Error ? cause.message : ''
  const given = /'(-[^\s'=,]*)/.exec(message)?.[1] ?? ''
  const name = Object.keys(options).find((one) => given === `--${one}` || given === `-${options[one]?.short}`)
  const option = name === undefined ? undefined : options[name]
  if (option?.type === 'string') return `--${name} takes ${option.takes.what}; nothing was given.`
  if (option) return `--${name} takes no value.`
  return `There is no option “${given}”; “${of} --help” lists the options. Put arguments that start with “-” after “--”.`
}

const plain = (options: Options) =>
  Object.fromEntries(
    Object.entries(options).map(([name, { type, multiple, short }]) => [
      name,
      { type, ...(multiple ? { multiple } : {}), ...(short ? { short } : {}) },
    ]),
  )

function checkPositionals({ name, words, least, most }: Command, given: readonly string[]): void {
  if (given.length >= least && given.length <= most) return
  const wanted = words === '' ? 'no arguments' : words
  throw new VivimError('bad-request', `“vivim ${name}” takes ${wanted}. “vivim ${name} --help” shows examples.`)
}
