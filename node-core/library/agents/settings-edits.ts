/** Adds VIVIM's entry to a settings file, or removes it, and leaves the rest as the user wrote it. */
import { isDeepStrictEqual } from 'node:util'
import {
  applyEdits,
  createScanner,
  findNodeAtLocation,
  modify,
  type ParseError,
  parse as parseJsonc,
  parseTree,
  visit,
} from 'jsonc-parser'
import { parse as parseToml, stringify as stringifyToml } from 'smol-toml'
import { valueAt } from '../../contract/capture.ts'
import { isObject } from '../../util/is-object.ts'

/** Texts are undefined for a file that does not exist. Each function throws if the file is malformed or the entry is the user's. */
export interface Edit {
  path: string
  /** The added text, for display. */
  content: string
  executable?: true
  has(text: string | undefined): boolean
  apply(text: string | undefined, on: boolean): string | undefined
}

/** Only `vivim setup` writes `--client`. Another entry may have limits such as `--tag`, which replacing it would lift. */
function hasOwnEntry(settings: unknown, section: string): boolean {
  const servers = valueAt(settings, section)
  if (!isObject(settings) || (servers !== undefined && !isObject(servers))) throw new Error('is malformed')
  const entry = valueAt(servers, 'vivim')
  if (entry !== undefined && !JSON.stringify(entry).includes('"--client"')) throw new Error('has a “vivim” entry of your own')
  return entry !== undefined
}

function countComments(text: string): number {
  let count = 0
  visit(text, { onComment: () => void count++ })
  return count
}

/** Removes only the entry and one comma. The library's removal also takes the comments beside it. */
function cutEntry(text: string, section: string): string {
  const tree = parseTree(text)
  const entry = tree && findNodeAtLocation(tree, [section, 'vivim'])?.parent
  if (!entry) return text
  const siblings = entry.parent?.children ?? []
  const scanner = createScanner(text, true)
  const comma = [entry, siblings[siblings.indexOf(entry) - 1]].flatMap((node) => {
    if (!node) return []
    scanner.setPosition(node.offset + node.length)
    scanner.scan()
    return text[scanner.getTokenOffset()] === ',' ? { offset: scanner.getTokenOffset(), length: 1, content: '' } : []
  })
  const offset = text.slice(0, entry.offset).trimEnd().length
  return applyEdits(text, [{ offset, length: entry.offset + entry.length - offset, content: '' }, ...comma.slice(0, 1)])
}

export function jsonEdit(path: string, section: string, entry: object): Edit {
  function parse(text = ''): unknown {
    const errors: ParseError[] = []
    const settings: unknown = parseJsonc(text.replace(/^\ufeff/, '').trim() || '{}', errors, { allowTrailingComma: true })
    if (errors.length > 0) throw new Error('is not valid JSON')
    return settings
  }
  const has = (text: string | undefined): boolean => hasOwnEntry(parse(text), section)
  return {
    path,
    content: JSON.stringify({ [section]: { vivim: entry } }, null, 2),
    has,
    apply(text, on) {
      if (!has(text) && !on) return text
      const before = text?.trim() ? text : '{}\n'
      const indent = /^[ \t]+(?=")/m.exec(before)?.[0] ?? '  '
      const formattingOptions = { insertSpaces: !indent.includes('\t'), tabSize: indent.length }
      const alone = !on && Object.keys(valueAt(parse(before), section) ?? {}).length === 1
      const edited = applyEdits(
        before,
        modify(before, alone ? [section] : [section, 'vivim'], on ? entry : undefined, { formattingOptions }),
      )
      const after = on || countComments(edited) === countComments(before) ? edited : cutEntry(before, section)
      if (has(after) !== on) throw new Error('could not be edited')
      return after
    },
  }
}

export function tomlEdit(path: string, section: string, entry: object): Edit {
  const content = stringifyToml({ [section]: { vivim: entry } }).trim()
  function parse(text = ''): object {
    try {
      return parseToml(text, { integersAsBigInt: 'asNeeded' })
    } catch {
      throw new Error('is not valid TOML')
    }
  }
  const has = (text: string | undefined): boolean => hasOwnEntry(parse(text), section)
  const others = (text: string | undefined): object => {
    const settings = parse(text)
    return { ...settings, [section]: { ...(valueAt(settings, section) ?? {}), vivim: undefined } }
  }
  /** A table of ours: its header and the key lines below it. Comments belong to the user. */
  const tables = new RegExp(String.raw`(?:^\r?\n)?^\[${section}\.vivim(?:\.[^\]\n]*)?\][^\n]*\n?(?:[^[#\r\n][^\n]*\n?)*`, 'gm')
  return {
    path,
    content,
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
