/** Redacts all texts of a share together, so that a secret is found even if it spans units or recurs without context. */
import type { Redaction, SharePreview, ShareSource } from '../../contract/api/social/shares.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { countUpTo, type Range } from './detect/decode.ts'
import { type DetectOptions, detect } from './detect/detect.ts'
import { disjoint, type Span } from './detect/spans.ts'
import { isJson } from './is-json.ts'

export interface Field {
  text: string
  /** Continues the previous field, as the units of one message do. */
  continues?: boolean | undefined
  /** Repeats another field, so neither its size nor its redactions are counted. */
  isCopy?: boolean | undefined
  /** `@name@host` is a deliberate mention here, and not an email address. */
  hasMentions?: boolean | undefined
}
export type RedactOptions = DetectOptions & Pick<ShareSource, 'keep' | 'accept'>
export interface Redacted extends Pick<SharePreview, 'redactions' | 'uncertain'> {
  /** One for each field. */
  texts: string[]
}
type Replacement = Range & { text: string }

/** Further redactions are applied without being listed. Further uncertain finds are ignored. */
const listed = { redactions: 1000, uncertain: 100 }

/** Gives each person, account and address its own number, so that the text still makes sense. */
function createStandIns(): (span: Span, original: string) => string {
  const seen = new Map<string, Map<string, number>>()
  return ({ kind, identity }, original) => {
    if (kind === 'custom') return '[redacted]'
    if (kind === 'uncertain') return '[redacted secret]'
    if (['secret', 'email', 'phone', 'model'].includes(kind)) return `[redacted ${kind}]`
    const series = kind === 'home' ? 'user' : kind
    const numbers = seen.get(series) ?? new Map<string, number>()
    const key = identity ?? original.toLowerCase()
    const number = numbers.get(key) ?? numbers.size + 1
    seen.set(series, numbers.set(key, number))
    if (kind === 'home') return number === 1 ? '~' : `~user${number}`
    return kind === 'user' ? `user${number === 1 ? '' : number}` : `[redacted ${kind} ${number}]`
  }
}

function kindOf({ kind }: Span): Pick<Redaction, 'kind' | 'detail'> {
  if (kind === 'email' || kind === 'phone' || kind === 'custom' || kind === 'secret') return { kind }
  return kind === 'uncertain' ? { kind: 'secret' } : { kind: 'secret', detail: kind }
}

/** Confines replacements to the strings and numbers of a JSON document, so that it stays valid. */
function withinJson(json: string, replacements: readonly Replacement[]): Replacement[] {
  const confined: Replacement[] = []
  let next = 0
  for (const { 0: token, index } of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g)) {
    const quote = token[0] === '"' ? 1 : 0
    const [start, end] = [index + quote, index + token.length - quote]
    while ((replacements[next]?.end ?? Infinity) <= start) next++
    for (let at = next, one = replacements[at]; one && one.start < end; one = replacements[++at]) {
      if (!quote) {
        confined.push({ start, end, text: JSON.stringify(one.text) })
        break
      }
      confined.push({ start: Math.max(start, one.start), end: Math.min(end, one.end), text: one.text })
    }
  }
  return confined
}

function replaced(text: string, replacements: readonly Replacement[]): string {
  let result = ''
  let at = 0
  for (const replacement of replacements) {
    result += text.slice(at, Math.max(0, replacement.start)) + replacement.text
    at = replacement.end
  }
  return result + text.slice(at)
}

/** Error: `bad-request` for an unknown region. */
export async function redact(fields: readonly Field[], options: RedactOptions): Promise<Redacted> {
  let text = ''
  const placed = fields.map((field) => {
    text += (field.continues ? '\n' : '\0') + field.text
    return { start: text.length - field.text.length, end: text.length, json: isJson(field.text) }
  })
  const ends = placed.map(({ end }) => end)
  const fieldAt = (at: number): Field | undefined => fields[countUpTo(ends, at)]
  const isMention = ({ kind, start }: Span): boolean =>
    kind === 'email' && text[start - 1] === '@' && !!fieldAt(start)?.hasMentions
  const documents = placed.filter(({ json }) => json)
  const found = (await detect(text, documents, options)).filter((span) => !isMention(span))
  const {
    custom = [],
    uncertain = [],
    sure = [],
  } = Object.groupBy(found, ({ kind }) => (kind === 'custom' || kind === 'uncertain' ? kind : 'sure'))
  const certain = disjoint(sure)
  const starts = certain.map(({ start }) => start)
  const isCovered = ({ start, end }: Span): boolean => (certain[countUpTo(starts, start) - 1]?.end ?? 0) >= end

  const standIn = createStandIns()
  const lists = { redactions: new Map<string, Redaction>(), uncertain: new Map<string, Redaction>() }
  const applied: (Span & Replacement)[] = []
  for (const span of [...certain, ...disjoint(custom), ...uncertain.filter((one) => !isCovered(one))]) {
    const original = text.slice(span.start, span.end)
    const replacement = standIn(span, original)
    const list = span.kind === 'uncertain' ? 'uncertain' : 'redactions'
    const key = `${span.kind} ${original}`
    let entry = lists[list].get(key)
    if (!entry && lists[list].size < listed[list]) {
      const id = scopedId('redaction', span.kind, original).slice(0, 12)
      const isApplied = list === 'uncertain' ? !!options.accept?.includes(id) : !options.keep?.includes(id)
      entry = { id, ...kindOf(span), text: original, replacement, count: 0, applied: isApplied }
      lists[list].set(key, entry)
    }
    if (entry && !fieldAt(span.start)?.isCopy) entry.count++
    if (entry ? entry.applied : list === 'redactions')
      applied.push({ kind: span.kind, start: span.start, end: span.end, text: replacement })
  }

  const spans = disjoint(applied)
  let next = 0
  const texts = placed.map(({ start, end, json }) => {
    while ((spans[next]?.end ?? Infinity) <= start) next++
    const own: Replacement[] = []
    for (let at = next, span = spans[at]; span && span.start < end; span = spans[++at])
      own.push({ start: span.start - start, end: span.end - start, text: span.text })
    const whole = text.slice(start, end)
    return replaced(whole, json && own.length > 0 ? withinJson(whole, own) : own)
  })
  return { texts, redactions: [...lists.redactions.values()], uncertain: [...lists.uncertain.values()] }
}
