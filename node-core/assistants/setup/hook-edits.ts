/** Adds VIVIM's hook to a list of hooks, or removes it. Other tools have similar hooks, which must stay. */
import { isDeepStrictEqual } from 'node:util'
import type { JSONPath } from 'jsonc-parser'
import { stringify as stringifyToml } from 'smol-toml'
import { valueAt } from '../../contract/capture.ts'
import { isObject } from '../../util/is-object.ts'
import { removeValue, setValue } from './json-text.ts'
import { BLANK_JSON, type Edit, isSameValue, readJson } from './settings-edits.ts'
import { pairsOf, readToml, replaceTables, type Table, tablesOf } from './toml-text.ts'

/** Makes PowerShell wait for a program that has windows. */
export const POWERSHELL_PIPE = ' | Write-Output'

/** The words of a simple command, without their outer quotes. None if it has operators or substitutions. */
function wordsOf(command: string): string[] {
  const line = command.startsWith('& ') ? command.slice(2).replace(POWERSHELL_PIPE, '') : command
  const word = /(?:'[^']*'|"(?:`.|[^"`])*"|\\['\\]|[^\s'"\\&|;<>`$()])+/g
  if (line.replace(word, '').trim() !== '') return []
  return (line.match(word) ?? []).map((one) => one.replace(/^['"]|['"]$/g, ''))
}

/** The launcher, a Node with the entry point, or the desktop app under any name. */
function isVivim(program: readonly string[]): boolean {
  if (program[0] === 'env' && program[1]?.startsWith('WSLENV=')) return isVivim(program.slice(3))
  const name = program.at(-1)?.split(/[\\/]/).at(-1) ?? ''
  if (name === '--') return program.at(-2) === '--cli'
  return program.length === 1 ? name === 'vivim' : program.length === 2 && /^vivim\.(?:m?js|ts)$/.test(name)
}

/** Whether a hook has exactly the form that some release's setup writes. */
function isOurs(hook: unknown): boolean {
  const [command, args] = [String(valueAt(hook, 'command')), valueAt(hook, 'args')]
  const words = Array.isArray(args) ? [command, ...args.map(String)] : wordsOf(command)
  const at = words.indexOf('recall')
  const options = words.slice(at + 1).filter((_, index) => index % 2 === 0)
  return at > 0 && isVivim(words.slice(0, at)) && /^--hook --data( --account)?( --passphrase-file)?$/.test(options.join(' '))
}

const commandsOf = (item: unknown): unknown[] => [valueAt(item, 'hooks') ?? item].flat()

/** Every command of every event. Codex also keeps a table of trusted hooks there, which is not a list. */
function allCommands(settings: unknown): unknown[] {
  const hooks = valueAt(settings, 'hooks')
  return Object.values(isObject(hooks) ? hooks : {}).flatMap((items) => (Array.isArray(items) ? items.flatMap(commandsOf) : []))
}

export const hasOtherHooks = (json: string | undefined): boolean => !allCommands(readJson(json)).every(isOurs)
export const hasHooks = (toml: string | undefined): boolean => allCommands(readToml(toml)).length > 0

/** Adds `item` to the hooks of an event. An item is a command, or a group of commands under `hooks`. */
export function hookEdit(path: string, event: string, item: object, blank = BLANK_JSON): Edit {
  function itemsIn(text: string | undefined): unknown[] {
    const settings = readJson(text)
    const hooks = valueAt(settings, 'hooks')
    const items = valueAt(hooks, event)
    if (!isObject(settings) || (hooks !== undefined && !isObject(hooks)) || (items !== undefined && !Array.isArray(items)))
      throw new Error('is malformed')
    return items ?? []
  }
  /** The user may have added commands to our group. Then only our command is ours. */
  function find(text: string | undefined): { at: JSONPath; isWhole: boolean; value: unknown } | undefined {
    // A malformed file without our hook must not stand in the way of an undo.
    if (!text?.includes('--hook')) return undefined
    for (const [index, one] of itemsIn(text).entries()) {
      const commands = commandsOf(one)
      const inner = commands.findIndex(isOurs)
      const isWhole = commands.length === 1
      if (inner >= 0)
        return {
          at: ['hooks', event, index, ...(isWhole ? [] : ['hooks', inner])],
          isWhole,
          value: isWhole ? one : commands[inner],
        }
    }
    return undefined
  }
  return {
    path,
    content: JSON.stringify({ hooks: { [event]: [item] } }, null, 2),
    blank,
    has: (text) => find(text) !== undefined,
    apply(text, on) {
      const found = find(text)
      const value = found?.isWhole === false ? commandsOf(item)[0] : item
      if (on ? isSameValue(found?.value, value) : !found) return text
      const before = text?.trim() ? text : blank
      // A hook keeps its place, because Codex remembers by position which hooks are trusted.
      const at = found?.at ?? ['hooks', event, itemsIn(before).length]
      const after = on ? setValue(before, at, value) : removeValue(before, at)
      itemsIn(after)
      return after
    },
  }
}

/** The same for Codex's `config.toml`, where a group and each of its commands is a table. */
export function tomlHookEdit(path: string, event: string, group: { hooks: object[] }): Edit {
  const content = `${stringifyToml({ hooks: { [event]: [group] } })
    .trim()
    .replaceAll('\n\n', '\n')}\n`
  const isCommand = (table: Table | undefined): boolean => isDeepStrictEqual(table?.path, ['hooks', event, 'hooks'])
  const ours = (text: string | undefined): unknown => allCommands(readToml(text)).find(isOurs)
  const others = (text: string | undefined): unknown[] => allCommands(readToml(text)).filter((hook) => !isOurs(hook))
  return {
    path,
    content,
    blank: '',
    has: (text) => ours(text) !== undefined,
    apply(text, on) {
      if (isSameValue(ours(text), on ? group.hooks[0] : undefined)) return text
      const tables = tablesOf(text ?? '')
      const at = tables.findIndex((table) => isCommand(table) && isOurs(pairsOf(table)))
      const isWhole = at < 0 || (isDeepStrictEqual(tables[at - 1]?.path, ['hooks', event]) && !isCommand(tables[at + 1]))
      const old = at < 0 ? [] : tables.slice(isWhole ? at - 1 : at, at + 1)
      const added = isWhole ? content : content.slice(content.indexOf(`[[hooks.${event}.hooks]]`))
      const after = replaceTables(tables, old, on ? added : '')
      if ((ours(after) !== undefined) !== on || !isDeepStrictEqual(others(after), others(text)))
        throw new Error('could not be edited')
      return after
    },
  }
}
