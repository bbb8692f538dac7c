/** Splits a post into the passages that are indexed. Invariant: joined by blank lines, they are the post's `textOf`. */
import { roles } from '../../contract/content.ts'
import type { PostUnit } from '../../contract/social/post.ts'
import { documentRoles } from '../../ports/documents.ts'
import type { PostDocument } from './source.ts'

export interface Passage {
  text: string
  /** Its offset in the post's whole text. */
  start: number
  /** As in the library's index. */
  role: number
  /** Its first unit. The title and the comment have none. */
  unit?: number
  isJson?: boolean
}

export const SEPARATOR = '\n\n'
/** A longer message continues in a new passage at its next unit. */
const PASSAGE_LENGTH = 4000

const roleOf = ({ kind, role }: PostUnit): number =>
  kind === 'tool-call' || kind === 'tool-result' ? documentRoles.toolUse : roles.indexOf(role)

/** The index stores each passage's place in this list, so a change of the rules needs a migration that deletes the posts' rows. */
export function passagesOf({ title, comment, units }: PostDocument['content']): Passage[] {
  const passages: Passage[] = []
  function add(passage: Omit<Passage, 'start'>): void {
    const last = passages.at(-1)
    passages.push({ ...passage, start: last ? last.start + last.text.length + SEPARATOR.length : 0 })
  }
  if (title) add({ text: title, role: documentRoles.title })
  if (comment) add({ text: comment, role: roles.indexOf('user') })
  for (const [at, unit] of units.entries()) {
    const [text, role, last] = [unit.text.trim(), roleOf(unit), passages.at(-1)]
    if (!text) continue
    // A tool's JSON stays alone, so that the check for credentials can parse it.
    const continues = last?.unit !== undefined && last.role === role && !unit.first && role !== documentRoles.toolUse
    if (continues && last.text.length < PASSAGE_LENGTH) last.text += SEPARATOR + text
    else add({ text, role, unit: at, isJson: unit.kind === 'tool-call' && /^[{["]/.test(text) })
  }
  return passages
}

/** A passage's text as it is searched. In JSON, an escaped line break would join the next word. The length stays the same. */
export const searchable = ({ isJson }: Passage, text: string): string =>
  isJson ? text.replace(/\\./g, (pair) => ('nrt'.includes(pair.charAt(1)) ? '  ' : pair)) : text
