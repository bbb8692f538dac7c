/** Parses the desktop app's command line into node options and a launch request. */
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { z } from 'zod'
import { attempt } from '../node-core/contract/attempt.ts'
import type { ToNode } from '../node-core/contract/desktop/desktop.ts'
import type { LaunchRequest } from './lifetime/launch-queue.ts'

/** The app's own flags. All others belong to Chromium. */
const options = {
  'data': { type: 'string' },
  'port': { type: 'string' },
  'passphrase-file': { type: 'string' },
  'hidden': { type: 'boolean' },
  'capture': { type: 'boolean' },
  'report-to': { type: 'string' },
} as const

/**
 * Parses the node's options, resolving paths against `folder`. Ignores unknown arguments.
 * @throws a `RangeError` with a user-facing message for an invalid value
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

/** The inverse of {@link optionsOf}. */
export const argumentsOf = ({ data, port, passphraseFile }: ReturnType<typeof optionsOf>): string[] => [
  ...(data === undefined ? [] : [`--data=${data}`]),
  ...(port === undefined ? [] : [`--port=${port}`]),
  ...(passphraseFile === undefined ? [] : [`--passphrase-file=${passphraseFile}`]),
]

/** Adds the options that the app was installed with, unless the arguments name another library. Later options win. */
export function withInstalledOptions(args: readonly string[], installed: readonly string[], folder: string): string[] {
  const { data } = parseLaunchRequest(args, folder)
  return [...(data === undefined || data === parseLaunchRequest(installed, folder).data ? installed : []), ...args]
}

/** The options that the app keeps when it is installed again with `given`. A new port must not make it forget its library. */
export const changeInstalledOptions = (given: readonly string[], installed: readonly string[], folder: string): string[] =>
  argumentsOf(optionsOf(withInstalledOptions(given, installed, folder), folder))

/** Limits per launch: files, links, and characters per argument. */
const limits = { files: 200, links: 20, signs: 4096 } as const

/**
 * Extracts the files, `vivim://` links and requested window from the arguments. Files and links are validated later.
 * @param folder the launching process's working directory
 */
export function parseLaunchRequest(args: readonly string[], folder: string): LaunchRequest {
  const { positionals, values } = parseArgs({ args: [...args], strict: false, options })
  const given = positionals.filter((one) => one !== '' && one.length <= limits.signs && !one.startsWith('-'))
  const isLink = (one: string): boolean => /^vivim:/i.test(one)
  const { data, 'report-to': reportTo } = values
  return {
    ...(typeof reportTo === 'string' && reportTo !== '' && { reportTo: resolve(folder, reportTo) }),
    ...(typeof data === 'string' && data !== '' && { data: resolve(folder, data) }),
    files: given
      .flatMap((one) => pathOf(one) ?? [])
      .slice(0, limits.files)
      .map((file) => resolve(folder, file)),
    links: given.filter(isLink).slice(0, limits.links),
    show: values['hidden'] === true ? 'nothing' : values['capture'] === true ? 'capture' : 'library',
  }
}

/** Accepts a path or a local file URL (`%U` in a desktop entry). Returns undefined for other schemes or hosts. */
function pathOf(argument: string): string | undefined {
  if (!/^[a-z][a-z0-9+.-]+:/i.test(argument)) return argument
  return attempt(() => (new URL(argument).host === '' ? fileURLToPath(argument) : undefined))
}

const started = z.object({ args: z.array(z.string()), folder: z.string() })
/** The data that a second instance sends to the running one. */
export type SecondInstanceData = z.output<typeof started>

/** Parses a second instance's data. Invalid data counts as a launch without arguments. */
export function parseSecondInstance(payload: unknown): LaunchRequest {
  const { success, data } = started.safeParse(payload)
  return success ? parseLaunchRequest(data.args, data.folder) : parseLaunchRequest([], '/')
}

/** Options that are not carried over to a relaunch. */
const ofOneLaunch = ['hidden', 'capture', 'report-to']

/**
 * Builds the relaunch arguments for requests that arrived during shutdown.
 * @param args this run's arguments; options are kept, files and links are dropped
 */
export function relaunchArguments(args: readonly string[], late: readonly LaunchRequest[]): string[] {
  const { tokens } = parseArgs({ args: [...args], strict: false, options, tokens: true })
  const kept = tokens.flatMap((token) => {
    if (token.kind !== 'option' || !token.rawName.startsWith('--') || ofOneLaunch.includes(token.name)) return []
    return token.value === undefined ? [token.rawName] : [`${token.rawName}=${token.value}`]
  })
  const show = late.find((one) => one.show !== 'nothing')?.show
  return [
    ...kept,
    ...late.flatMap(({ reportTo }) => (reportTo ? [`--report-to=${reportTo}`] : [])),
    ...(show === 'library' ? [] : [show ? '--capture' : '--hidden']),
    '--',
    ...late.flatMap(({ files, links }) => [...files, ...links]),
  ]
}

/** The initial launch request. macOS passes no arguments at login, so `atLogin` implies a hidden start. */
export const initialLaunchRequest = (args: readonly string[], folder: string, atLogin: boolean): LaunchRequest => {
  const handed = parseLaunchRequest(args, folder)
  return { ...handed, show: atLogin ? 'nothing' : handed.show }
}

function portOf(value: string | boolean | undefined): number {
  const port = typeof value === 'string' && /^[0-9]{1,5}$/.test(value) ? Number(value) : Number.NaN
  if (!(port <= 65_535)) throw new RangeError('--port needs a number from 0 to 65535.')
  return port
}
