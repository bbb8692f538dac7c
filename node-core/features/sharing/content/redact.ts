/** Redacts all texts of a share together, so that a secret is found even if it spans units or recurs without context. */
import type { Redaction, ShareSource } from '../../../contract/api/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import { postLimits } from '../../../contract/post.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { detect, matchSpans, type Span } from './detect.ts'

export interface Field {
  text: string
  /** Continues the previous field, as the units of one message do. */
  continues?: boolean
  /** Repeats another field, so its redactions are not counted. */
  isCopy?: boolean
  /** `@name@host` is a deliberate mention here, and not an email address. */
  hasMentions?: boolean
}

const replacements = { secret: '[redacted secret]', email: '[redacted email]', phone: '[redacted phone]', custom: '[redacted]' }
const MAX_RECURRING_SECRETS = 200
const literal = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')

/** Joins overlapping spans. The result is in order. */
function disjoint(spans: readonly Span[]): Span[] {
  const joined: Span[] = []
  for (const span of spans.toSorted((a, b) => a.start - b.start || b.end - a.end)) {
    const last = joined.at(-1)
    if (last && span.start < last.end) last.end = Math.max(last.end, span.end)
    else joined.push({ ...span })
  }
  return joined
}

function recurrences(text: string, spans: readonly Span[]): Span[] {
  const secrets = new Set(spans.filter(({ kind }) => kind === 'secret').map(({ start, end }) => text.slice(start, end)))
  // A password that is a short word would blank out ordinary prose.
  return [...secrets]
    .filter((secret) => secret.length >= 6 && secret.length <= 500 && !/^[a-z]{1,10}$/i.test(secret))
    .slice(0, MAX_RECURRING_SECRETS)
    .flatMap((secret) => matchSpans(text, new RegExp(literal(secret), 'g'), 'secret'))
}

/** Rewrites each field's `text` in place, and lists the redactions. Error: `too-large`. */
export async function redact(
  fields: readonly Field[],
  options: Pick<ShareSource, 'keep' | 'redact' | 'region'>,
): Promise<Redaction[]> {
  let text = ''
  const placed = fields.map((field) => {
    text += (field.continues ? '\n' : '\0') + field.text
    return { field, start: text.length - field.text.length, end: text.length }
  })
  if (text.length > postLimits.text)
    throw new VivimError('too-large', 'A share can hold 2 million characters, including text files.')
  const fieldAt = (at: number): Field | undefined => placed.find(({ end }) => at < end)?.field
  const isMention = ({ kind, start }: Span): boolean =>
    kind === 'email' && text[start - 1] === '@' && !!fieldAt(start)?.hasMentions
  const detected = (await detect(text, options.region)).filter((span) => !isMention(span))
  const custom = (options.redact ?? []).flatMap((phrase) =>
    matchSpans(text, new RegExp(literal(phrase).replaceAll(/\s+/g, '\\s+'), 'gi'), 'custom'),
  )

  const redactions = new Map<string, Redaction>()
  const applied: Span[] = []
  for (const span of [...disjoint([...detected, ...recurrences(text, detected)]), ...custom]) {
    const { kind } = span
    const original = text.slice(span.start, span.end)
    const id = scopedId('redaction', kind, original).slice(0, 12)
    const entry = redactions.get(id) ?? {
      id,
      kind,
      text: original,
      replacement: replacements[kind],
      count: 0,
      applied: !options.keep?.includes(id),
    }
    redactions.set(id, entry)
    if (!fieldAt(span.start)?.isCopy) entry.count++
    if (entry.applied) applied.push(span)
  }

  const spans = disjoint(applied)
  let next = 0
  for (const { field, start, end } of placed) {
    let at = start
    let redacted = ''
    for (let span = spans[next]; span && span.start < end; span = spans[++next]) {
      if (span.end > start) redacted += text.slice(at, span.start) + replacements[span.kind]
      at = Math.max(at, span.end)
      if (span.end > end) break
    }
    field.text = redacted + text.slice(at, end)
  }
  return [...redactions.values()]
}
