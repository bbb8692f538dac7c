/** Redacts all texts of a share together, so that a secret is found even if it spans units or recurs without context. */
import { type Redaction, redaction, type SharePreview, type ShareSource } from '../../contract/api/social/shares.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { countUpTo, type Range } from './detect/decode.ts'
import { type DetectOptions, detect } from './detect/detect.ts'
import { disjoint, type Span } from './detect/spans.ts'
import { isJson } from './is-json.ts'
import { listedFinds } from './limits.ts'
import type { Voice } from './people/context.ts'

export interface Field {
  text: string
  /** Continues the previous field, as the units of one message do. */
  continues?: boolean | undefined
  /** Repeats another field, so neither its size nor its redactions are counted. */
  isCopy?: boolean | undefined
  /** `@name@host` is a deliberate mention here, and not an email address. */
  hasMentions?: boolean | undefined
  /** Who wrote it. Default: `user`. */
  voice?: Voice | undefined
  /** Its place in the conversation. Stand-ins are numbered in this order, so that later messages do not change them. */
  order?: number | undefined
}
export type RedactOptions = DetectOptions & Pick<ShareSource, 'keep' | 'accept' | 'hidePersonal'>
export interface Redacted extends Pick<SharePreview, 'redactions' | 'uncertain'> {
  /** One for each field. */
  texts: string[]
}
type Replacement = Range & { text: string }

type List = keyof typeof listedFinds
const MAX_FORMS = 10

const listOf = ({ kind, isListed }: Span): List => (kind === 'uncertain' ? 'secrets' : isListed ? 'personal' : 'redactions')
const standInNames: Partial<Record<Span['kind'], string>> = {
  birth: 'birth date',
  health: 'health detail',
  money: 'money detail',
}

/** Gives each person, account and address its own number, so that the text still makes sense. */
function createStandIns(): (span: Span, original: string) => string {
  const seen = new Map<string, Map<string, number>>()
  return ({ kind, identity }, original) => {
    if (kind === 'custom') return '[redacted]'
    if (kind === 'uncertain') return '[redacted secret]'
    if (['secret', 'email', 'phone', 'model'].includes(kind)) return `[redacted ${kind}]`
    const series = kind === 'home' ? 'user' : kind
    const numbers = seen.get(series) ?? new Map<string, number>()
    const key = (identity ?? original).toLowerCase()
    const number = numbers.get(key) ?? numbers.size + 1
    seen.set(series, numbers.set(key, number))
    if (kind === 'home') return number === 1 ? '~' : `~user${number}`
    return kind === 'user' ? `user${number === 1 ? '' : number}` : `[redacted ${standInNames[kind] ?? kind} ${number}]`
  }
}

function kindOf({ kind }: Span): Pick<Redaction, 'kind' | 'detail' | 'personal'> {
  if (kind === 'email' || kind === 'phone' || kind === 'custom' || kind === 'secret') return { kind }
  const detail = redaction.shape.detail.safeParse(kind).data
  const personal = redaction.shape.personal.safeParse(kind).data
  return { kind: 'secret', ...(detail && { detail }), ...(personal && { personal }) }
}

/** These kinds have one entry for a person or thing, however it is spelled. */
const grouped = new Set<Span['kind']>(redaction.shape.personal.unwrap().options)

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

/** `spans` are disjoint and in order. */
function coveredBy(spans: readonly Span[]): (span: Span) => boolean {
  const starts = spans.map(({ start }) => start)
  return ({ start, end }) => (spans[countUpTo(starts, start) - 1]?.end ?? 0) >= end
}

/** The longest spelling names the entry. */
function addForm(entry: Redaction, form: string): void {
  const { text, forms = [] } = entry
  if (form === text || forms.includes(form) || forms.length === MAX_FORMS) return
  if (form.length > text.length) entry.text = form
  entry.forms = [...forms, form.length > text.length ? text : form]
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
  const found = await detect(text, documents, (at) => fieldAt(at)?.voice ?? 'user', options)
  const mentions = disjoint(found.filter(isMention))
  const isInMention = coveredBy(mentions)
  const {
    custom = [],
    secrets = [],
    personal = [],
    redactions = [],
  } = Object.groupBy(
    found.filter((span) => !isMention(span) && !(span.kind === 'name' && isInMention(span))),
    (span) => (span.kind === 'custom' ? 'custom' : listOf(span)),
  )
  const certain = disjoint(redactions)
  const isCovered = coveredBy(certain)
  // Kinds may overlap, because each is accepted on its own.
  const listed = [...Map.groupBy(personal, ({ kind }) => kind).values()].flatMap(disjoint)
  const orderOf = ({ start }: Span): number => fieldAt(start)?.order ?? -1
  // A thing is numbered where it was recognized, which an earlier mention that is only now understood does not change.
  const ordered = [...certain, ...disjoint(custom), ...[...secrets, ...listed].filter((one) => !isCovered(one))]
    .map((span) => ({ span, order: orderOf(span) }))
    .sort((a, b) => Number(!!a.span.recurs) - Number(!!b.span.recurs) || a.order - b.order || a.span.start - b.span.start)

  const standIn = createStandIns()
  const lists: Record<List, Map<string, Redaction>> = { redactions: new Map(), secrets: new Map(), personal: new Map() }
  const byDefault: Record<List, boolean> = { redactions: true, secrets: false, personal: !!options.hidePersonal }
  const applied: (Span & Replacement)[] = []
  for (const { span } of ordered) {
    const original = text.slice(span.start, span.end)
    const replacement = standIn(span, original)
    const list = listOf(span)
    const thing = (grouped.has(span.kind) && span.identity) || original
    const key = `${span.kind} ${thing}`
    let entry = lists[list].get(key)
    if (!entry && lists[list].size < listedFinds[list]) {
      const id = scopedId('redaction', span.kind, thing).slice(0, 12)
      const isAccepted = list !== 'redactions' && !!options.accept?.includes(id)
      const isApplied = isAccepted || (byDefault[list] && !options.keep?.includes(id))
      entry = { id, ...kindOf(span), text: original, replacement, count: 0, applied: isApplied }
      lists[list].set(key, entry)
    }
    if (entry) addForm(entry, original)
    if (entry && !fieldAt(span.start)?.isCopy) entry.count++
    if (entry ? entry.applied : byDefault[list])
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
  return { texts, redactions: [...lists.redactions.values()], uncertain: [...lists.secrets.values(), ...lists.personal.values()] }
}
