/** Finds what an update changes, and which of that comes from the user's edits of shared text. Pure. */

import { hash } from 'node:crypto'
import { diffArrays } from 'diff'
import type { UnitId } from '../../../contract/ids.ts'
import { isPartHeading } from '../../../contract/social/parts.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { compareUnits, type Difference, isSame, MAX_EDIT_LENGTH, revealedIn, STAND_IN } from './compare-units.ts'
import { revealedBetween, type Version } from './still-hidden.ts'

interface Correction {
  /** Absent for a heading, which follows a corrected question. */
  unit?: UnitId
  before: PostUnit
  after: PostUnit
  /** The texts from which `before` may have been made. */
  sources: string[]
}

/** How the units of a share's version relate to the library's units and the user's edits. */
export interface Edits {
  unitIds: readonly (UnitId | null)[]
  /** For each unit that has an edit now: its text before the first edit. */
  originals: ReadonlyMap<string, string>
  /** The units that had an edit when they were shared. Undefined if that is not known. */
  earlier: readonly string[] | undefined
}

const messageOf = (unit: string): string => unit.slice(0, unit.lastIndexOf('-'))

/** Pairs the changed units of each edited message. An edit can change its neighbours too, by renumbering their sources. */
function correctionsIn(shared: readonly PostUnit[], now: readonly PostUnit[], edits: Edits): Correction[] {
  const { unitIds, originals, earlier } = edits
  const messages = new Set([...originals.keys(), ...(earlier ?? [])].map(messageOf))
  if (messages.size === 0) return []
  const found: Correction[] = []
  let at = 0
  let gone: PostUnit[] = []
  const changes = diffArrays([...shared], [...now], { comparator: isSame, maxEditLength: MAX_EDIT_LENGTH }) ?? []
  for (const { added, removed, value } of changes) {
    if (!added) gone = removed ? [...value] : []
    if (removed) continue
    for (const after of value) {
      const id = unitIds[at++]
      const [heading] = gone
      if (added && isPartHeading(after) && heading && isPartHeading(heading)) {
        gone.shift()
        found.push({ before: heading, after, sources: [] })
      }
      if (!added || !id) continue
      const before = gone.shift()
      if (before?.role !== after.role || after.kind === 'attachment' || !messages.has(messageOf(id))) continue
      const original = originals.get(id)
      const wasOriginal = original !== undefined && earlier?.includes(id) === false
      found.push({ unit: id, before, after, sources: wasOriginal ? [original] : [original ?? '', after.text] })
    }
  }
  return found
}

/** A file's unit holds only the file's index, so another file at that index would otherwise count as unchanged. */
function withFiles({ content, files }: Version): PostUnit[] {
  return content.units.map((unit) => {
    const file = content.attachments[unit.attachment ?? -1]
    if (!file) return unit
    const bytes = files[unit.attachment ?? -1] ?? new Uint8Array()
    const body = file.kind === 'file' ? new TextDecoder().decode(bytes) : hash('sha256', bytes)
    return { ...unit, attachment: undefined, text: [file.mime, file.name, file.alt, body].join('\n') }
  })
}

export function differenceOf(before: Version, after: Version, edits: Edits): Difference & { corrections: Correction[] } {
  const [shared, now] = [withFiles(before), withFiles(after)]
  const { added, removed, isExtension } = compareUnits(shared, now)
  const isAdded = new Set(added)
  const corrections = correctionsIn(shared, now, edits).filter((one) => isAdded.has(one.after))
  // Count every corrected unit as removed. Otherwise an edit that only appends would pass for an answer that has grown.
  const isRemoved = new Set([...removed, ...corrections.map((one) => one.before)])
  return {
    added: after.content.units.filter((_, at) => isAdded.has(now[at] as PostUnit)),
    removed: before.content.units.filter((_, at) => isRemoved.has(shared[at] as PostUnit)),
    isExtension: isExtension && corrections.length === 0,
    corrections,
  }
}

/** Whether `phrase` is in `text`, other than as a piece of a longer Latin word. */
const hasWords = (text: string, phrase: string): boolean =>
  text.split(phrase).some((rest, at, all) => at > 0 && !/^[a-z]/.test(rest) && !/[a-z]$/.test(all[at - 1] ?? ''))

/**
 * The texts that `before` hides and `after` shows. What the user wrote in the place of a hidden word is not that word, so a
 * corrected unit's hidden words are looked up in its sources.
 */
export function revealedByUpdate(before: Version, after: Version, edits: Edits): string[] {
  const { corrections } = differenceOf(before, after, edits)
  const uncorrected = new Map(corrections.map((one) => [one.after, one.before]))
  const units = after.content.units.map((unit) => uncorrected.get(unit) ?? unit)
  const hidden = corrections.flatMap((one) => one.sources.flatMap((source) => revealedIn(one.before.text, source)))
  const visible = hidden.length > 0 ? after.content.units.flatMap(({ text }) => text.toLowerCase().split(STAND_IN)) : []
  return [
    ...revealedBetween(before, { ...after, content: { ...after.content, units } }),
    ...hidden.filter((phrase) => visible.some((text) => hasWords(text, phrase.toLowerCase()))),
  ]
}
