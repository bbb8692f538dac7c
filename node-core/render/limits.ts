/**
 * Bounds the time and memory that a page takes. Files, and texts that are too large to format, stay on the calling thread: the
 * render thread gets a placeholder for each, which `restore` fills in afterwards.
 */
import { createHash } from 'node:crypto'
import { VivimError } from '../contract/errors.ts'
import type { PostUnit } from '../contract/social/post.ts'
import type { Block, RenderJob } from './job.ts'

/** A sign is a markup character, and takes about 5 kB to parse. Twenty other characters cost as much as one sign. */
const limits = { blockSigns: 12_000, markdownCharacters: 200_000, pageSigns: 120_000, charactersPerSign: 20 } as const
/** How many characters escaping may add to the texts that are put back. */
const MAX_ESCAPES = 32_000_000
/**
 * How much of a replaced text stays before its placeholder. Outlines and summaries read no further, so they never copy a
 * placeholder.
 */
const KEPT_START = 2000

/** Plain text with more lines is shown as code, which starts collapsed. */
const OPEN_LINES = 40

const markdownSigns = /[\n|*_~`$[<>\\^]/g
/** A call's input is JSON, of which each line or field becomes an element. */
const callSigns = /\\n|\n|,/g

function signsOf({ kind, language, text }: PostUnit): number {
  const isVerbatim = /^(?:code|html|tool-result|attachment)$/.test(kind) || (kind === 'artifact' && language !== 'markdown')
  if (isVerbatim) return 0
  if (kind !== 'tool-call' && text.length > limits.markdownCharacters) return Infinity
  const pattern = new RegExp(kind === 'tool-call' ? callSigns : markdownSigns)
  let count = 0
  while (count <= limits.blockSigns && pattern.test(text)) count++
  return count
}

function breaksIn(text: string): number {
  let count = 0
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++
  return count
}

const placeholder = /vivim-held-([\da-f]{32})-(\d+)-(\d+)-/g
/** The lines of a text, including those that its placeholder stands for. */
export const linesOf = (text: string): number => 1 + breaksIn(text) + Number([...text.matchAll(placeholder)].at(-1)?.[3] ?? 0)
export const isPlaceholder = (text: string): boolean => text.search(placeholder) === 0

/** Changes the text between placeholders, which must stay whole. */
export const mapAroundPlaceholders = (text: string, change: (part: string) => string): string =>
  text
    .split(/(vivim-held-[\da-f]{32}-\d{1,9}-\d{1,9}-)/)
    .map((part, at) => (at % 2 === 1 ? part : change(part)))
    .join('')

/** Marks this job's placeholders. No text can imitate one, because it would have to hold its own hash. */
function digestOf(job: RenderJob): string {
  const digest = createHash('sha256')
  JSON.stringify(job, (_, value: unknown) => (typeof value === 'string' ? void digest.update(value) : value))
  return digest.digest('hex').slice(0, 32)
}

export interface BoundedJob {
  job: RenderJob
  /** How many units became plain text. */
  unformatted: number
  /** Error: `too-large`. */
  restore(html: string, escapeText: (text: string) => string): string
}

export function withinLimits(job: RenderJob): BoundedJob {
  const mark = digestOf(job)
  const held: string[] = []
  const hold = (text: string): string => `vivim-held-${mark}-${held.push(text) - 1}-${breaksIn(text)}-`
  let room: number = limits.pageSigns
  let unformatted = 0

  function bounded(unit: PostUnit): PostUnit {
    const signs = signsOf(unit)
    const cost = signs + unit.text.length / limits.charactersPerSign
    if (unit.kind === 'attachment' || (signs <= limits.blockSigns && cost <= room)) {
      room -= cost
      return unit
    }
    unformatted++
    const whole = unit.code ?? unit.text
    const cut = KEPT_START + Number(/[\udc00-\udfff]/.test(whole[KEPT_START] ?? ''))
    const text = whole.length > cut ? whole.slice(0, cut) + hold(whole.slice(cut)) : whole
    const plain = { ...unit, text, code: undefined, language: undefined }
    if (unit.kind === 'tool-call') return { ...plain, name: undefined }
    if (unit.kind === 'tool-result') return plain
    return { ...plain, name: undefined, kind: linesOf(text) > OPEN_LINES ? 'code' : 'html' }
  }

  const blocks = job.blocks.map(
    (block): Block =>
      block.kind === 'article'
        ? {
            ...block,
            files: block.files.map((url) => (url?.startsWith('data:') ? hold(url) : url)),
            content: { ...block.content, units: block.content.units.map(bounded) },
          }
        : block,
  )
  return {
    job: { ...job, blocks },
    unformatted,
    restore(html, escapeText) {
      // Concatenating copies no text, unlike `replace` or `join`.
      let [whole, from, added] = ['', 0, 0]
      for (const { 0: found, 1: given, 2: index, index: at } of html.matchAll(placeholder)) {
        if (given !== mark) continue
        const text = held[Number(index)] ?? ''
        const escaped = escapeText(text)
        added += escaped.length - text.length
        if (added > MAX_ESCAPES) throw new VivimError('too-large', 'The page is too large.')
        whole += html.slice(from, at) + escaped
        from = at + found.length
      }
      return whole + html.slice(from)
    },
  }
}
