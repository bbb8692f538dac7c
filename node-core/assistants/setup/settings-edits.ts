/** Adds VIVIM's entry to a settings file, or removes it, and leaves the rest as the user wrote it. */
import { isDeepStrictEqual } from 'node:util'
import { type ParseError, parse as parseJsonc } from 'jsonc-parser'
import { stringify as stringifyToml } from 'smol-toml'
import { valueAt } from '../../contract/capture.ts'
import { isObject } from '../../util/is-object.ts'
import { removeValue, setValue } from './json-text.ts'
import { readToml, replaceTables, tablesOf } from './toml-text.ts'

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

export function readJson(text = ''): unknown {
  const errors: ParseError[] = []
  const settings: unknown = parseJsonc(text.replace(/^\ufeff/, '').trim() || '{}', errors, { allowTrailingComma: true })
  if (errors.length > 0) throw new Error('is not valid JSON')
  return settings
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

/** An entry that is already right is not written again, so one that the user added to a read-only file counts. */
export const isSameValue = (a: unknown, b: unknown): boolean => isDeepStrictEqual(structuredClone(a), structuredClone(b))

export const BLANK_JSON = '{}\n'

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
      if (isSameValue(entryIn(list, text), on ? entry : undefined)) return text
      const before = text?.trim() ? text : BLANK_JSON
      const after = on ? setValue(before, [section, 'vivim'], entry) : removeValue(before, [section, 'vivim'])
      if (has(after) !== on) throw new Error('could not be edited')
      return after
    },
  }
}

function tomlEdit(list: ServerList, entry: Entry, has: Edit['has']): Edit {
  const { path, section } = list
  const content = stringifyToml({ [section]: { vivim: entry } }).trim()
  const others = (text: string | undefined): object => {
    const settings = readToml(text)
    return { ...settings, [section]: { ...(valueAt(settings, section) ?? {}), vivim: undefined } }
  }
  return {
    path,
    content,
    blank: '',
    has,
    apply(text, on) {
      if (isSameValue(entryIn(list, text), on ? entry : undefined)) return text
      const tables = tablesOf(text ?? '')
      const old = tables.filter((table) => table.path[0] === section && table.path[1] === 'vivim')
      const after = replaceTables(tables, old, on ? `${content}\n` : '')
      // Editing the text is right only if nothing else changed.
      if (has(after) !== on || !isDeepStrictEqual(others(after), others(text))) throw new Error('could not be edited')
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
