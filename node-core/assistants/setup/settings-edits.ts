/** Adds VIVIM's entry to a settings file, or removes it, and leaves the rest as the user wrote it. */
import { isDeepStrictEqual } from 'node:util'
import { type JSONPath, type ParseError, parse as parseJsonc } from 'jsonc-parser'
import { parse as parseToml, stringify as stringifyToml } from 'smol-toml'
import { valueAt } from '../../contract/capture.ts'
import { isObject } from '../../util/is-object.ts'
import { removeValue, setValue } from './json-text.ts'

/** Texts are undefined for a file that does not exist. Each function throws if the file is malformed or the entry is the user's. */
export interface Edit {
  path: string
  /** The added text, for display. */
  content: string
  executable?: true
  /** The text of a settings file with nothing in it. If no more is left, the file is deleted. */
  blank?: string
  has(text: string | undefined): boolean
  apply(text: string | undefined, on: boolean): string | undefined
}

export type Entry = Record<string, unknown>

/** Where a program lists its MCP servers. */
export interface ServerList {
  path: string
  section: string
}

function readJson(text = ''): unknown {
  const errors: ParseError[] = []
  const settings: unknown = parseJsonc(text.replace(/^\ufeff/, '').trim() || '{}', errors, { allowTrailingComma: true })
  if (errors.length > 0) throw new Error('is not valid JSON')
  return settings
}

function readToml(text = ''): object {
  try {
    return parseToml(text, { integersAsBigInt: 'asNeeded' })
  } catch {
    throw new Error('is not valid TOML')
  }
}

const isToml = (path: string): boolean => path.endsWith('.toml')

/** VIVIM's entry. Only `vivim setup` writes `--client`, so an entry without it is the user's. */
export function entryIn({ path, section }: ServerList, text: string | undefined): Entry | undefined {
  const settings = isToml(path) ? readToml(text) : readJson(text)
  const servers = valueAt(settings, section)
  if (!isObject(settings) || (servers !== undefined && !isObject(servers))) throw new Error('is malformed')
  const entry = valueAt(servers, 'vivim')
  if (entry === undefined) return undefined
  if (!isObject(entry) || !JSON.stringify(entry).includes('"--client"')) throw new Error('has a “vivim” entry of your own')
  return entry
}

const BLANK_JSON = '{}\n'

export function serverEdit(list: ServerList, entry: Entry): Edit {
  const { path, section } = list
  const has = (text: string | undefined): boolean => entryIn(list, text) !== undefined
  if (isToml(path)) return tomlEdit(list, entry, has)
  return {
    path,
    content: JSON.stringify({ [section]: { vivim: entry } }, null, 2),
    blank: BLANK_JSON,
    has,
    apply(text, on) {
      if (!has(text) && !on) return text
      const before = text?.trim() ? text : BLANK_JSON
      const after = on ? setValue(before, [section, 'vivim'], entry) : removeValue(before, [section, 'vivim'])
      if (has(after) !== on) throw new Error('could not be edited')
      return after
    },
  }
}

function tomlEdit({ path, section }: ServerList, entry: Entry, has: Edit['has']): Edit {
  const content = stringifyToml({ [section]: { vivim: entry } }).trim()
  const others = (text: string | undefined): object => {
    const settings = readToml(text)
    return { ...settings, [section]: { ...(valueAt(settings, section) ?? {}), vivim: undefined } }
  }
  /** A table of ours: its header and the key lines below it. Comments belong to the user. */
  const tables = new RegExp(String.raw`(?:^\r?\n)?^\[${section}\.vivim(?:\.[^\]\n]*)?\][^\n]*\n?(?:[^[#\r\n][^\n]*\n?)*`, 'gm')
  return {
    path,
    content,
    blank: '',
    has,
    apply(text, on) {
      if (!has(text) && !on) return text
      const rest = (text ?? '').replace(tables, '')
      const after = on ? `${rest}${rest === '' ? '' : rest.endsWith('\n') ? '\n' : '\n\n'}${content}\n` : rest
      // Editing by line is right only if nothing else changed.
      if (has(after) !== on || !isDeepStrictEqual(others(after), others(text))) throw new Error('could not be edited')
      return after
    },
  }
}

/** Only the hook that `vivim setup` writes has these words. */
const HOOK_WORDS = ' recall --hook '

/** Adds `item` to the hooks of an event. An item is a command, or a group of commands under `hooks`. */
export function hookEdit(path: string, event: string, item: object, blank = BLANK_JSON): Edit {
  const isOurs = (hook: unknown): boolean => String(valueAt(hook, 'command')).includes(HOOK_WORDS)
  function itemsIn(text: string | undefined): unknown[] {
    const settings = readJson(text)
    const hooks = valueAt(settings, 'hooks')
    const items = valueAt(hooks, event)
    if (!isObject(settings) || (hooks !== undefined && !isObject(hooks)) || (items !== undefined && !Array.isArray(items)))
      throw new Error('is malformed')
    return items ?? []
  }
  /** The user may have added commands to our group. Then only our command is ours. */
  function find(text: string | undefined): { at: JSONPath; isWhole: boolean } | undefined {
    // A malformed file without our hook must not stand in the way of an undo.
    if (!text?.includes(HOOK_WORDS)) return undefined
    for (const [index, one] of itemsIn(text).entries()) {
      const group = valueAt(one, 'hooks')
      const commands = Array.isArray(group) ? group : [one]
      const inner = commands.findIndex(isOurs)
      const isWhole = commands.length === 1
      if (inner >= 0) return { at: ['hooks', event, index, ...(isWhole ? [] : ['hooks', inner])], isWhole }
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
      if (!found && !on) return text
      let after = text?.trim() ? text : blank
      if (found && !(on && found.isWhole)) after = removeValue(after, found.at)
      // A hook keeps its place, because Codex remembers by position which hooks are trusted.
      if (on) after = setValue(after, found?.isWhole ? found.at : ['hooks', event, itemsIn(after).length], item)
      itemsIn(after)
      return after
    },
  }
}

export const OWN_FILE_MARK = 'Added by vivim setup'

/** A whole file, whose content holds {@link OWN_FILE_MARK}. */
export function fileEdit(path: string, content: string): Edit {
  const has = (text: string | undefined): boolean => text?.includes(OWN_FILE_MARK) === true
  return {
    path,
    content,
    has,
    apply(text, on) {
      if (!on) return has(text) ? undefined : text
      if (text !== undefined && !has(text)) throw new Error('already exists')
      return content
    },
  }
}
