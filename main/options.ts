/** The app's command line: what of it is the node's, and what somebody wants shown. */
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { z } from 'zod'
import type { ToNode } from '../node-core/contract/desktop.ts'
import type { LaunchRequest } from './lifetime/launch-queue.ts'

/** What the app takes itself; everything else that begins with “-” is Chromium's own. */
const options = {
  'data': { type: 'string' },
  'port': { type: 'string' },
  'passphrase-file': { type: 'string' },
  'hidden': { type: 'boolean' },
  'capture': { type: 'boolean' },
} as const

/**
 * The node's options among the arguments; relative paths start at `folder`. Unknown arguments are Chromium's own.
 * @throws where a value cannot be used: a sentence for the person
 */
export function optionsOf(args: readonly string[], folder: string): Omit<ToNode & { type: 'start' }, 'type'> {
  const { values } = parseArgs({ args: [...args], strict: false, options })
  const path = (name: 'data' | 'passphrase-file') => {
    const value = values[name]
    if (value === undefined) return undefined
    if (typeof value !== 'string' || value === '') throw new RangeError(`--${name} needs a path.`)
    return resolve(folder, value)
  }
  const data = path('data')
  const passphraseFile = path('passphrase-file')
  const port = values['port'] === undefined ? undefined : portOf(values['port'])
  return { ...(data && { data }), ...(passphraseFile && { passphraseFile }), ...(port !== undefined && { port }) }
}

/** The arguments that {@link optionsOf} reads these options from. */
export const argumentsOf = ({ data, port, passphraseFile }: ReturnType<typeof optionsOf>): string[] => [
  ...(data === undefined ? [] : [`--data=${data}`]),
  ...(port === undefined ? [] : [`--port=${port}`]),
  ...(passphraseFile === undefined ? [] : [`--passphrase-file=${passphraseFile}`]),
]

/** What is taken of one start: nobody means more, and a longer path or link is none. */
const limits = { files: 200, links: 20, signs: 4096 } as const

/**
 * What a start of the app hands over: files and `vivim://` links, as a file manager or a browser puts them behind the
 * options, and whether there shall be a window. Nothing is said yet of whether they can be used.
 * @param folder where relative paths start: of a second start, its own
 */
export function parseLaunchRequest(args: readonly string[], folder: string): LaunchRequest {
  const { positionals, values } = parseArgs({ args: [...args], strict: false, options })
  const given = positionals.filter((one) => one !== '' && one.length <= limits.signs && !one.startsWith('-'))
  const isLink = (one: string): boolean => /^vivim:/i.test(one)
  const data = values['data']
  return {
    ...(typeof data === 'string' && data !== '' && { data: resolve(folder, data) }),
    files: given
      .flatMap((one) => pathOf(one) ?? [])
      .slice(0, limits.files)
      .map((file) => resolve(folder, file)),
    links: given.filter(isLink).slice(0, limits.links),
    show: values['hidden'] === true ? 'nothing' : values['capture'] === true ? 'capture' : 'library',
  }
}

/** A path, which launchers may write as a URL (`%U`, Desktop Entry Specification); none of another scheme or another machine. */
function pathOf(argument: string): string | undefined {
  if (!/^[a-z][a-z0-9+.-]+:/i.test(argument)) return argument
  try {
    return new URL(argument).host === '' ? fileURLToPath(argument) : undefined
  } catch {
    return undefined
  }
}

const started = z.object({ args: z.array(z.string()), folder: z.string() })
/** What a start tells of itself to the app that runs already. */
export type SecondInstanceData = z.output<typeof started>

/** What another start hands over, by what it said of itself; where that is not whole, it is a start and nothing more. */
export function parseSecondInstance(said: unknown): LaunchRequest {
  const { success, data } = started.safeParse(said)
  return success ? parseLaunchRequest(data.args, data.folder) : parseLaunchRequest([], '/')
}

/** Options that are about one start alone. */
const shows = ['hidden', 'capture']

/**
 * The arguments of a new run that takes over what came too late for this one.
 * @param args of this run: its options stay, what it was handed itself does not come again
 */
export function relaunchArguments(args: readonly string[], late: readonly LaunchRequest[]): string[] {
  const { tokens } = parseArgs({ args: [...args], strict: false, options, tokens: true })
  const kept = tokens.flatMap((token) => {
    if (token.kind !== 'option' || !token.rawName.startsWith('--') || shows.includes(token.name)) return []
    return token.value === undefined ? [token.rawName] : [`${token.rawName}=${token.value}`]
  })
  const show = late.find((one) => one.show !== 'nothing')?.show
  return [
    ...kept,
    ...(show === 'library' ? [] : [show ? '--capture' : '--hidden']),
    '--',
    ...late.flatMap(({ files, links }) => [...files, ...links]),
  ]
}

/** What the app's own start hands over; a Mac, which gives no arguments at sign-in, says itself that it was one. */
export const initialLaunchRequest = (args: readonly string[], folder: string, atLogin: boolean): LaunchRequest => {
  const handed = parseLaunchRequest(args, folder)
  return { ...handed, show: atLogin ? 'nothing' : handed.show }
}

function portOf(value: string | boolean | undefined): number {
  const port = typeof value === 'string' && /^[0-9]{1,5}$/.test(value) ? Number(value) : Number.NaN
  if (!(port <= 65_535)) throw new RangeError('--port needs a number from 0 to 65535.')
  return port
}
