/** Redacts all texts of a share together, so that a secret is found even if it spans units or recurs without context. */

import { type Mark, type Redaction, redaction, type SharePreview } from '../../contract/api/social/share-preview.ts'
import type { RememberedName, ShareSource } from '../../contract/api/social/shares.ts'
import type { Scans } from './detect/blocks.ts'
import { countUpTo, decodeEscapes, type Range } from './detect/decode.ts'
import { coveredBy, disjoint, occurrences, type Span } from './detect/spans.ts'
import type { Field } from './field.ts'
import { idOf, thingOf, wordId } from './ids.ts'
import { keepingMarkdown } from './keep-markdown.ts'
import { listedFinds, MAX_OTHER_WORDS } from './limits.ts'
import { listDocuments } from './list-documents.ts'
import { markKind, marksInFields } from './marks.ts'
import { fold } from './people/lexicon.ts'
import { titleStart } from './people/name-forms.ts'
import type { Candidates } from './people/people.ts'
import type { KnownNames } from './people/persons.ts'
import { type ReadOptions, readFields } from './read-fields.ts'
import { type Replacement, replaceInFields } from './replace.ts'
import { createStandIns } from './stand-ins.ts'
import { carriedFinds } from './surroundings.ts'

export interface RedactOptions extends ReadOptions, Pick<ShareSource, 'keep' | 'hidePersonal' | 'hideSecrets'> {}
export interface Redacted
  extends Pick<
    SharePreview,
    'redactions' | 'uncertain' | 'otherWords' | 'documents' | 'moreWords' | 'otherLanguage' | 'ownName' | 'brokenCode'
  > {
  /** One for each field. */
  texts: string[]
  /** One list for each field. */
  marks: Mark[][]
  /** To be given as `names` when the share is built again. */
  names: RememberedName[]
  /** To be given as `scans` with a later version of the text. */
  scans: Scans
}

type List = keyof typeof listedFinds
const MAX_FORMS = 10

const listOf = ({ kind, isListed }: Span): List => (kind === 'uncertain' ? 'secrets' : isListed ? 'personal' : 'redactions')

function kindOf({ kind }: Span): Pick<Redaction, 'kind' | 'detail' | 'personal'> {
  if (kind === 'email' || kind === 'phone' || kind === 'custom' || kind === 'secret') return { kind }
  const detail = redaction.shape.detail.safeParse(kind).data
  const personal = redaction.shape.personal.safeParse(kind).data
  return { kind: 'secret', ...(detail && { detail }), ...(personal && { personal }) }
}

/** The longest spelling names the entry. */
function addForm(entry: Redaction, form: string): void {
  const { text, forms = [] } = entry
  if (form === text || forms.includes(form) || forms.length === MAX_FORMS) return
  if (form.length > text.length) entry.text = form
  entry.forms = [...forms, form.length > text.length ? text : form]
}

/** The second list: faint finds, and then possible names. `unlisted` are the mentions that no entry of another list covers. */
function listWords(
  { otherWords }: Candidates,
  mentions: readonly Span[],
  unlisted: readonly Span[],
  isHidden: (word: string) => boolean,
): Pick<Redacted, 'otherWords' | 'moreWords'> {
  const open = new Set(unlisted.map(({ identity = '' }) => fold(identity)))
  const names = new Set(otherWords)
  const faint = mentions.flatMap(({ identity = '' }) => (names.has(identity) ? [] : identity))
  const distinct = new Map([...faint, ...otherWords].map((word) => [fold(word), word]))
  const all = [...distinct].flatMap(([key, word]) => (open.has(key) || isHidden(word) ? word : []))
  const shown = all.filter((word, at) => at < MAX_OTHER_WORDS || isHidden(word))
  return {
    otherWords: shown.map((word) => ({ id: wordId(word), text: word, applied: isHidden(word) })),
    moreWords: all.length - shown.length || undefined,
  }
}

/**
 * A choice holds for a person under any of their spellings, because the model or a later turn can change which one is found
 * first. Release 0.2.0 did not compose accents.
 */
function chosenId({ kind, spellings = [] }: Span, thing: string, { accept = [], keep = [] }: RedactOptions): string {
  const things = accept.length + keep.length > 0 ? new Set([thing, thing.normalize('NFD'), ...spellings]) : []
  const ids = [...things].map((one) => idOf(kind, one))
  return ids.find((id) => accept.includes(id)) ?? ids.find((id) => keep.includes(id)) ?? idOf(kind, thing)
}

/** What is hidden in a code block is hidden in its copy too, where the rules may lack the context that they found it by. */
function inCopies<One extends Span>(
  text: string,
  fields: readonly Field[],
  placed: readonly Range[],
  applied: readonly One[],
): One[] {
  const starts = placed.map(({ start }) => start)
  const byUnit = Map.groupBy(applied, ({ start }) => {
    const field = fields[countUpTo(starts, start) - 1]
    return field?.isCopy ? undefined : field?.order
  })
  const isHidden = coveredBy(disjoint(applied))
  return placed.flatMap((copy, index) => {
    const { isCopy, order } = fields[index] ?? {}
    const spans = (isCopy && order !== undefined && byUnit.get(order)) || []
    if (spans.length === 0) return []
    const originals = new Map(spans.filter(({ value }) => !value).map((span) => [text.slice(span.start, span.end), span]))
    const within = text.slice(copy.start, copy.end)
    const isWhole = ({ start, end }: Range): boolean => !/\w/.test(within.charAt(start - 1) + within.charAt(end))
    return occurrences(within, new Set(originals.keys()), 'custom', 2, isWhole).flatMap(({ start, end }) => {
      const original = originals.get(within.slice(start, end))
      const span = original && { ...original, start: copy.start + start, end: copy.start + end }
      return span && !isHidden(span) ? span : []
    })
  })
}

/**
 * The name that may be the user's own. If more than two names belong to email addresses, the text is taken for a list of other
 * people.
 */
function possibleOwnName(
  personal: readonly Span[],
  entries: ReadonlyMap<string, Redaction>,
  { answers = [] }: KnownNames = {},
): Redacted['ownName'] {
  const found = new Set(personal.flatMap(({ hasAddress, identity }) => (hasAddress && entries.get(`name ${identity}`)) || []))
  if (found.size > 2 || answers.some(({ isOwn }) => isOwn)) return undefined
  // An entry has its longest spelling, which may be an encoded one.
  return [...found]
    .sort((a, b) => b.count - a.count)
    .map(({ id, text }) => ({ id, text: decodeEscapes(text).text }))
    .find(({ text }) => !answers.some(({ name }) => fold(name) === fold(text)))
}

/** Error: `bad-request` for an unknown region. */
export async function redact(fields: readonly Field[], options: RedactOptions): Promise<Redacted> {
  const { text, placed, fieldAt, candidates, spans, scans } = await readFields(fields, options)
  const found = options.surroundings ? [...spans, ...carriedFinds(text, placed, spans, options.surroundings)] : spans
  const isMention = ({ kind, start }: Span): boolean =>
    kind === 'email' && text[start - 1] === '@' && !!fieldAt(start)?.hasMentions
  const mentions = disjoint(found.filter(isMention))
  const isInMention = coveredBy(mentions)
  const {
    custom = [],
    word: words = [],
    document: foundDocuments = [],
    secrets = [],
    personal = [],
    redactions = [],
  } = Object.groupBy(
    found.filter((span) => !isMention(span) && !((span.kind === 'name' || span.kind === 'word') && isInMention(span))),
    (span) => (span.kind === 'custom' || span.kind === 'word' || span.kind === 'document' ? span.kind : listOf(span)),
  )
  const certain = disjoint(redactions)
  const { documents, leftOut } = listDocuments(text, fields, placed, foundDocuments, options.accept)
  const isLeftOut = coveredBy(disjoint(leftOut))
  const isCovered = coveredBy(disjoint([...certain, ...leftOut]))
  // Kinds may overlap, because each is accepted on its own.
  const listed = [...Map.groupBy(personal, ({ kind }) => kind).values()].flatMap(disjoint)
  const orderOf = ({ start }: Span): number => fieldAt(start)?.order ?? -1
  // A thing is numbered where it was recognized, which an earlier mention that is only now understood does not change.
  const ordered = [...certain, ...disjoint(custom), ...[...secrets, ...listed].filter((one) => !isCovered(one))]
    .map((span) => ({ span, order: orderOf(span) }))
    .sort((a, b) => Number(!!a.span.recurs) - Number(!!b.span.recurs) || a.order - b.order || a.span.start - b.span.start)

  const { standIn, names } = createStandIns(options.names ?? [], options.surroundings && text)
  const lists: Record<List, Map<string, Redaction>> = { redactions: new Map(), secrets: new Map(), personal: new Map() }
  const byDefault: Record<List, boolean> = { redactions: true, secrets: !!options.hideSecrets, personal: !!options.hidePersonal }
  const applied: (Span & Replacement & { id: string })[] = []
  const visible: Mark[] = []
  const ids = new Map<string, string>()
  for (const { span } of ordered) {
    const original = span.value ?? text.slice(span.start, span.end)
    const replacement = span.isRest ? '' : standIn(span, original)
    const list = listOf(span)
    const thing = thingOf(span, original)
    const key = `${span.kind} ${thing}`
    let entry = lists[list].get(key)
    const id = ids.getOrInsertComputed(key, () => chosenId(span, thing, options))
    // A find that the user decided on stays listed when others have filled the list.
    if (!entry && (lists[list].size < listedFinds[list] || options.accept?.includes(id) || options.keep?.includes(id))) {
      const isAccepted = !!options.accept?.includes(id)
      const isApplied = isAccepted || (byDefault[list] && !options.keep?.includes(id))
      entry = { id, ...kindOf(span), text: original, replacement: standIn(span, original), count: 0, applied: isApplied }
      if (list !== 'redactions' || span.isGuess) entry.guess = true
      lists[list].set(key, entry)
    }
    if (entry && list === 'redactions' && !span.isGuess) delete entry.guess
    if (entry) addForm(entry, original)
    if (entry && !span.isRest && !fieldAt(span.start)?.isCopy) entry.count++
    const { kind, start, end } = span
    if (entry ? entry.applied : byDefault[list])
      applied.push({ id, kind, start, end, text: replacement, ...(span.value && { value: span.value }) })
    else visible.push({ id, kind: markKind(kind), start, end, hidden: false, replacement })
  }

  // A name that a hidden person shares with someone else, or that lies within another find, is hidden too.
  const isAccepted = (kind: Span['kind'], identity: string): boolean =>
    !!options.accept?.length && options.accept.includes(idOf(kind, identity))
  const isHidden = coveredBy(disjoint(applied))
  for (const span of personal.filter((one) => !isHidden(one))) {
    const { kind, identity = '', namesakes = [] } = span
    const entry = [identity, ...namesakes].map((one) => lists.personal.get(`${kind} ${one}`)).find((one) => one?.applied)
    if (entry || isAccepted(kind, identity))
      applied.push({ ...span, id: entry?.id ?? idOf(kind, identity), text: entry?.replacement ?? standIn(span, identity) })
  }
  for (const span of applied) if (span.kind === 'name') span.start = titleStart(text, span.start)
  const isWordHidden = (word: string): boolean => isAccepted('word', fold(word))
  for (const span of words)
    if (isWordHidden(span.identity ?? '')) applied.push({ ...span, id: wordId(span.identity ?? ''), text: standIn(span, '') })
  const isListed = coveredBy(disjoint(ordered.map(({ span }) => span)))
  const unlisted = words.filter((span) => !isListed(span) && !isLeftOut(span))
  const wordList = listWords(candidates, words, unlisted, isWordHidden)
  const wordIds = new Map(wordList.otherWords.map(({ id, text: word }) => [fold(word), id]))
  for (const { identity = '', start, end } of unlisted) {
    const id = wordIds.get(fold(identity))
    if (id) visible.push({ id, kind: 'word', start, end, hidden: false })
  }
  for (const span of applied) if (span.isRest) span.text = ''
  const plain = keepingMarkdown(
    text,
    fields,
    placed,
    disjoint([...leftOut, ...applied, ...inCopies(text, fields, placed, applied)]),
  )
  // The parsers are loaded only for a share that may have code.
  const mayHaveCode = plain.length > 0 && fields.some((field) => field.language || /```|~~~|^\s*</.test(field.text))
  const { spans: hidden, broken } = mayHaveCode
    ? await (await import('./keep-code.ts')).keepingCode(text, fields, placed, plain)
    : { spans: plain, broken: 0 }
  const hiddenMarks = hidden.map(
    ({ id, kind, start, end, text: replacement }): Mark => ({ id, kind: markKind(kind), start, end, hidden: true, replacement }),
  )
  return {
    texts: replaceInFields(text, placed, hidden),
    marks: options.withoutListed ? [] : marksInFields(placed, [...visible, ...hiddenMarks]),
    redactions: [...lists.redactions.values()],
    uncertain: [...lists.secrets.values(), ...lists.personal.values()],
    ...wordList,
    documents: documents.length > 0 ? documents : undefined,
    ownName: possibleOwnName(personal, lists.personal, options.known),
    brokenCode: broken || undefined,
    otherLanguage: candidates.hasOtherLanguage || undefined,
    names: names(),
    scans,
  }
}
