/** `vivim config`: the settings in the data directory's config.json. */

import { changeSettings } from '../../../config/change-settings.ts'
import {
  type Settings,
  secretSettings,
  settingExpectations,
  settingFromText,
  settings,
  withoutPassword,
} from '../../../config/config.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { oneLine } from '../../cli/format.ts'

type Key = keyof Settings
const keys = Object.keys(settings.shape).filter((key): key is Key => Object.hasOwn(settings.shape, key))

const get = command({
  name: 'config get',
  summary: 'shows the settings, or one of them',
  words: '[KEY]',
  most: 1,
  examples: [
    ['config get', 'all settings, with descriptions'],
    ['config get port', 'one setting'],
  ],
  async run({ words: [name], context }) {
    const { terminal } = context
    const config = context.config()
    if (name !== undefined) {
      const value = config[keyOf(name)]
      if (terminal.json) terminal.printJson(value ?? null)
      else terminal.print(textOf(value))
      return 0
    }
    const shown = keys.map(
      (key) => [key, secretSettings.has(key) && config[key] !== undefined ? '(set)' : printable(config[key])] as const,
    )
    if (terminal.json) terminal.printJson(Object.fromEntries(shown))
    else
      for (const [key, value] of shown)
        terminal.print(
          `${terminal.bold(key.padEnd(13))} ${textOf(value).padEnd(16)} ${terminal.dim(settings.shape[key].description ?? '')}`,
        )
    return 0
  },
})

const set = command({
  name: 'config set',
  summary: 'changes a setting; takes effect at the next start',
  words: 'KEY [VALUE]',
  least: 1,
  most: 2,
  examples: [
    ['config set port 4800', ''],
    ['config set names vivim.example.org,192.168.1.5:4747', 'a comma-separated list'],
    ['config set metricsToken', 'prompts for the secret or reads standard input'],
  ],
  async run({ words: [name = '', text], context }) {
    const key = keyOf(name)
    if (secretSettings.has(key) && text !== undefined)
      throw new VivimError(
        'bad-request',
        `${key} is a secret and does not belong on a command line; omit the value to be prompted.`,
      )
    if (!secretSettings.has(key) && text === undefined)
      throw new VivimError('bad-request', `“vivim config set ${key}” takes ${settingExpectations[key]}; nothing was given.`)
    const { terminal } = context
    const given =
      text ?? (terminal.interactive ? await terminal.askHidden(`${key}: `, context.signal) : await piped(terminal.streams.input))
    await changeSettings(context.dataDirectory, { [key]: settingFromText(key, given) })
    terminal.report({}, 'Saved. The change takes effect at the node’s next start.')
    return 0
  },
})

const unset = command({
  name: 'config unset',
  summary: 'resets a setting to its default',
  words: 'KEY',
  least: 1,
  examples: [['config unset port', 'resets the port to 4747']],
  async run({ words: [name = ''], context }) {
    await changeSettings(context.dataDirectory, { [keyOf(name)]: undefined })
    if (context.terminal.json) context.terminal.printJson({})
    return 0
  },
})

function keyOf(name: string): Key {
  const key = keys.find((one) => one === name)
  if (!key) throw new VivimError('bad-request', `There is no setting “${name.slice(0, 40)}”; there are: ${keys.join(', ')}.`)
  return key
}

const textOf = (value: unknown): string =>
  value === undefined
    ? ''
    : Array.isArray(value)
      ? value.map((one) => oneLine(String(one))).join(',')
      : oneLine(typeof value === 'object' ? JSON.stringify(value) : String(value))

async function piped(input: NodeJS.ReadableStream): Promise<string> {
  const chunks: Buffer[] = []
  for await (const chunk of input) chunks.push(Buffer.from(chunk))
  return Buffer.concat(chunks).toString().trim()
}

export const configCommands = [get, set, unset]

const printable = <T>(value: T): T | string => (typeof value === 'string' ? withoutPassword(value) : value)
