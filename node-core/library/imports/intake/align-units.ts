/** Keeps notes and tags on their text when a repaired message has other units than the stored one. They name a unit by index. */
import type { Message, Part } from '../../../contract/content.ts'
import { unitsOf } from '../../conversations/index.ts'
import { obj, str } from '../formats/fields.ts'

const textOf = (part: Part | undefined): string =>
  part?.type === 'tool-call' ? `${part.name} ${JSON.stringify(part.input)}` : (part && 'text' in part && part.text) || ''
const wordsOf = (part: Part | undefined): Set<string> => new Set(textOf(part).match(/[\p{L}\p{N}]+/gu))
const isWords = (part: Part | undefined): boolean => part?.type === 'text' || part?.type === 'quote'
const isStep = (part: Part | undefined): boolean => /^(?:tool-|reasoning)/.test(part?.type ?? '')

/** One part for each unit. A citation goes with its marker, or else with the last unit of its text. */
const unitParts = (message: Message): Part[] =>
  unitsOf(message).flatMap(({ part, text, end }): Part | Part[] => {
    const whole = message.parts[part]
    if (whole?.type !== 'text') return whole ?? []
    const citations = whole.citations?.filter((one) => {
      const marker = str(obj(one)?.['matched_text'])?.trim()
      return marker && whole.text.includes(marker) ? text.includes(marker) : end === whole.text.length
    })
    return { type: 'text', text, ...(whole.author && { author: whole.author }), ...(citations?.length && { citations }) }
  })

/** The position of the part that shares the most words with `wanted`, or -1. Of equals, the one nearest to `near` wins. */
function mostAlike(wanted: Part | undefined, parts: readonly Part[], near: number): number {
  const words = wordsOf(wanted)
  let best = { at: -1, score: 0 }
  for (const [at, part] of parts.entries()) {
    const own = wordsOf(part)
    const shared = [...own].filter((word) => words.has(word)).length
    // Unrelated paragraphs share a few common words.
    if (2 * shared <= Math.min(own.size, words.size)) continue
    const score = shared / (own.size + words.size - shared)
    if (score > best.score || (score > 0 && score === best.score && at <= near)) best = { at, score }
  }
  return best.at
}

/** Pads the parts with empty ones, or joins neighbours, until there are `count`. Tool content is never joined with words. */
function fitted(parts: Part[], count: number): Part[] {
  for (let at = parts.length - 1; at > 0 && parts.length > count; at--) {
    const two = parts.slice(at - 1, at + 1)
    const text = two.map((part) => textOf(part).trim()).join('\n\n')
    if (two.every(isWords)) parts.splice(at - 1, 2, { type: 'quote', text })
    else if (two.every(isStep)) parts.splice(at - 1, 2, { type: 'tool-result', text })
  }
  while (parts.length < count) parts.push({ type: 'text', text: '' })
  return parts
}

/**
 * Changes `fresh` in place, so that the text of each `annotated` unit of `stored` keeps its index. With `keepsMissing`, text that
 * has left the message stays as tool content, which a default share leaves out.
 */
export function alignUnits(stored: Message, fresh: Message, annotated: readonly number[], keepsMissing: boolean): void {
  const [before, rest] = [unitParts(stored), unitParts(fresh)]
  const aligned: Part[] = []
  let hasMoved = false
  for (const index of [...new Set(annotated)].sort((a, b) => a - b)) {
    const room = index - aligned.length
    if (room < 0 || index >= before.length) continue
    const stays = rest[room] && textOf(rest[room]).startsWith(textOf(before[index]).trim())
    const at = stays ? room : mostAlike(before[index], rest, room)
    if (at < 0 && keepsMissing) {
      hasMoved = true
      aligned.push(...fitted(rest.splice(0, room), room), { type: 'tool-result', text: textOf(before[index]) })
    }
    if (at < 0) continue
    hasMoved ||= at !== room
    aligned.push(...fitted(rest.splice(0, at), room), ...rest.splice(0, 1))
  }
  if (hasMoved) fresh.parts = [...aligned, ...rest]
}
