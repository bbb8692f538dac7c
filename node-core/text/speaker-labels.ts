/**
 * Infers who speaks in a saved chat. Lines of one shape that take turns are labels. If they name the two roles, the text is split
 * at once. Otherwise the person is asked, so that notes and interviews are never cut up by a guess.
 */
import { type Label, type LabelRole, labelIn, withoutOutput } from './label-line.ts'
import { markdownLines } from './markdown-lines.ts'

/** Two speakers that take turns, in the order in which they first speak. */
export interface SpeakerChoice {
  speakers: { label: string; example: string }[]
  turns: number
}

/** The labels of one shape and name, by line. */
interface Speaker {
  label: Label
  lines: number[]
}
export interface Speakers {
  user: Label
  assistant: Label
  /** The keys of further assistants, in a chat with several. */
  others?: readonly string[]
}

/** The speakers that are compared with each other. This keeps the time linear. */
const MAX_COMPARED = 24
const MAX_CHOICES = 3
const EXAMPLE_LENGTH = 80
/** A chat's first label comes within this many lines, or early in a long text. */
const PREAMBLE_LINES = 30

export const exampleOf = (text: string): string => {
  const start = text
    .trimStart()
    .slice(0, 4 * EXAMPLE_LENGTH)
    .replace(/\s+/g, ' ')
    .trim()
  return start.length > EXAMPLE_LENGTH ? `${start.slice(0, EXAMPLE_LENGTH).toWellFormed()}…` : start
}

const firstLine = ({ lines }: Speaker): number => lines[0] ?? 0
const isHeading = ({ shape }: Label): boolean => shape.startsWith('#')
/** Whether two speakers' labels are written alike. A site's own labels have a colon in some languages only. */
const areAlike = (a: Label, b: Label): boolean =>
  a.shape === b.shape || (isHeading(a) && isHeading(b)) || (a.isSpoken && b.isSpoken)

/** How often the speaker changes. */
function changesOf(a: Speaker, b: Speaker): number {
  let [i, j, changes] = [0, 0, -1]
  let wasFirst: boolean | undefined
  while (i < a.lines.length || j < b.lines.length) {
    const isFirst = (a.lines[i] ?? Infinity) < (b.lines[j] ?? Infinity)
    if (isFirst) i++
    else j++
    if (isFirst !== wasFirst) changes++
    wasFirst = isFirst
  }
  return changes
}

/** Headings that repeat in answers and notes. They are never offered as speakers. */
const notAName =
  /^(?:option|step|example|note|tip|pros?|cons?|before|after|goal|result|why|how|what|problem|solution|fix|issue|cause|reason|summary|description|title|name|type|date|time|status|source|file|url|link|parameters?|returns?|usage|added|changed|fixed|copy|edit|retry|share|show)\b/i
/** Documents and interviews use these words for their parts too. */
const isInterview = ({ user, assistant }: Speakers): boolean => user.isGeneric && assistant.isGeneric && user.key !== 'prompt'
const documentWords = /\b(?:interview\w*|faqs?|frequently|questions|quiz|exam|(?:talk|talks|talking|spoke|speaks) (?:with|to))\b/i
const chatWords = /\b(?:chat|chatgpt|gpt|claude|gemini|copilot|assistant)\b/i
const chatHeading = /^#+ \P{L}{0,8}(?:the |full )?(?:conversation|transcript|chat)(?: log| history)?\P{L}{0,8}$/iu
const isCommonHeading = ({ key }: Label): boolean => /(?:model|agent)$/.test(key)

const isService = (label: Label): boolean => label.role === 'assistant' && !label.isGeneric && !isCommonHeading(label)

/** A pair that names a role is likelier than one that only takes turns as often. */
const weightOf = ({ a, b, changes }: { a: Speaker; b: Speaker; changes: number }): number =>
  changes * (1 + Number(a.label.isPlain) + Number(b.label.isPlain))

/** The possible labels of one text. */
export class Labels {
  readonly #lines: readonly string[]
  readonly #speakers: Speaker[]
  /** The first line after the title. */
  readonly #bodyStart: number

  /** `lines` has an empty line in place of each line of code. */
  constructor(lines: readonly string[]) {
    this.#lines = lines
    const first = lines.findIndex((line) => line.trim() !== '')
    this.#bodyStart = lines.findIndex((line) => line.trim() !== '' && !line.startsWith('# '))
    // Almost any short line could be a label, so of one that has not repeated only the place is kept.
    const seen = new Map<string, Speaker | number>()
    for (const [at, line] of lines.entries()) {
      const label = line === '' ? undefined : labelIn(line)
      if (!label) continue
      const id = `${label.shape} ${label.key}`
      const known = seen.get(id)
      // A name that stands only once counts if it is short and has a role, or opens the text.
      const countsAlone = label.isPlain || (label.role && /^[^ _]+ [^ _]+$/.test(label.name)) || (at === first && label.rest)
      if (known === undefined) seen.set(id, countsAlone ? { label, lines: [at] } : at)
      else if (typeof known === 'number') seen.set(id, { label: labelIn(lines[known] ?? '') ?? label, lines: [known, at] })
      else known.lines.push(at)
    }
    this.#speakers = [...seen.values()].filter((one) => typeof one !== 'number')
  }

  static of(text: string): Labels {
    return new Labels(withoutOutput(markdownLines(text, { findsStray: true }).map(({ line, fenced }) => (fenced ? '' : line))))
  }

  /** The speakers, if the text leaves no doubt about them. `isExport`: its header shows that it is a chat. */
  certain(isExport = false): Speakers | undefined {
    const speakers = this.#named(isExport)
    return speakers && !isExport && this.#isEnclosed(speakers) ? undefined : speakers
  }

  /** Whether other speakers take many more turns, before these and after them. These are then quoted in their chat. */
  #isEnclosed({ user, assistant }: Speakers): boolean {
    const own = this.#speakers.filter(({ label }) => label === user || label === assistant).flatMap(({ lines }) => lines)
    const start = own.reduce((least, line) => Math.min(least, line), Infinity)
    return (
      own.length <= 4 &&
      this.#pairs().some(
        ([a, b]) =>
          firstLine(a) < start && (b.lines.at(-1) ?? 0) > start && changesOf(a, b) > 3 * own.length && this.#isPlausible(a, b),
      )
    )
  }

  #named(isExport: boolean): Speakers | undefined {
    const [users, assistants] = [this.#withRole('user'), this.#withRole('assistant')]
    const pairs = users.flatMap((user) => {
      const scoreOf = (one: Speaker): number =>
        changesOf(user, one) +
        (one.label.isGeneric === user.label.isGeneric ? 1.5 : 0) +
        (one.label.shape === user.label.shape ? 0.5 : 0) +
        (one.label.isSpoken ? 0.3 : 0) +
        (isCommonHeading(one.label) ? 0 : 0.2) +
        // A quiz inside an answer takes more turns than the chat around it, but starts later.
        (areAlike(user.label, one.label) && !one.label.isGeneric && one.label.isPlain ? user.lines.length : 0)
      const [assistant] = assistants.filter((one) => this.#isPair(user, one, isExport)).sort((a, b) => scoreOf(b) - scoreOf(a))
      return assistant ? { user, assistant, start: Math.min(firstLine(user), firstLine(assistant)) } : []
    })
    // The outermost pair is the chat. Later ones are quoted in it.
    const [outermost] = pairs.sort((a, b) => a.start - b.start || firstLine(a.user) - firstLine(b.user))
    const [pair] = pairs
      .filter(({ assistant }) => assistant === outermost?.assistant)
      .sort((a, b) => changesOf(b.user, b.assistant) - changesOf(a.user, a.assistant))
    if (!pair) return this.#fromOneSide([...users, ...assistants], isExport)
    const speakers = { user: pair.user.label, assistant: pair.assistant.label }
    if (isExport || speakers.user.isSpoken || speakers.assistant.isSpoken) return speakers
    if (isInterview(speakers) && !this.#isBareQuestions(pair.start, speakers.user)) return undefined
    return this.#isQuoted(pair.start, changesOf(pair.user, pair.assistant), speakers.user) ? undefined : speakers
  }

  /** Whether “Q” or “Question” opens the text with no sign of an interview. Released versions import such a file without an answer. */
  #isBareQuestions(start: number, { name }: Label): boolean {
    const before = this.#lines.slice(0, start).join('\n')
    if (!/^q(?:uestion)?$/i.test(name) || start >= PREAMBLE_LINES || documentWords.test(before)) return false
    return chatWords.test(before) || !/^\p{L}.{30,}[.:]\s*$/mu.test(before)
  }

  /** What to offer if the speakers are not certain, best first. */
  choices(): SpeakerChoice[] {
    const taken = new Set<Speaker>()
    const choices: SpeakerChoice[] = []
    for (const pair of this.#pairs().filter(([a, b]) => this.#isPlausible(a, b))) {
      if (choices.length === MAX_CHOICES || pair.some((one) => taken.has(one))) continue
      for (const one of pair) taken.add(one)
      choices.push({
        speakers: pair.map((one) => ({ label: one.label.name, example: this.#exampleOf(one) })),
        turns: pair[0].lines.length + pair[1].lines.length,
      })
    }
    return choices
  }

  /** The speakers that the person named. Without `assistant`, it is the one who takes turns with them. */
  chosen(me: string, assistant?: string): Speakers | undefined {
    const named = (name: string): Speaker[] => {
      const key = labelIn(name)?.key
      return this.#speakers.filter(({ label }) => label.key === key).sort((a, b) => b.lines.length - a.lines.length)
    }
    const [users, others] = [named(me), assistant === undefined ? undefined : named(assistant)]
    const pairs = this.#pairs()
      .sort((x, y) => Number(this.#isPlausible(...y)) - Number(this.#isPlausible(...x)))
      .flatMap(([a, b]) => (users.includes(a) ? [[a, b]] : users.includes(b) ? [[b, a]] : []))
    const [user, other] = pairs.find(([, one]) => !others || (one && others.includes(one))) ?? [users[0], others?.[0]]
    return user && other && user !== other
      ? { user: user.label, assistant: other.label, others: this.#standIns(user, other) }
      : undefined
  }

  /** The speakers who repeatedly answer a prompt that the assistant does not. */
  #standIns(user: Speaker, assistant: Speaker): string[] {
    const withAssistant = (one: Speaker): Speaker => ({ ...one, lines: [...one.lines, ...assistant.lines].sort((a, b) => a - b) })
    const changes = changesOf(user, assistant)
    return this.#speakers
      .filter(
        (one) =>
          one !== user && one.label.shape === assistant.label.shape && one.lines.length > 2 && !notAName.test(one.label.key),
      )
      .slice(0, MAX_COMPARED)
      .filter((one) => changesOf(user, withAssistant(one)) >= changes + 4)
      .map(({ label }) => label.key)
  }

  #withRole(role: LabelRole): Speaker[] {
    const all = this.#speakers.filter(({ label }) => label.role === role)
    return [...all.filter(({ label }) => label.isPlain), ...all.filter(({ label }) => !label.isPlain)].slice(0, MAX_COMPARED)
  }

  /** The less a label proves, the more regularly it must take turns. */
  #isPair(user: Speaker, assistant: Speaker, isExport: boolean): boolean {
    const [a, b] = [user.label, assistant.label]
    const changes = changesOf(user, assistant)
    const takesTurns = changes >= 3 && changes + 1 >= 1.6 * Math.min(user.lines.length, assistant.lines.length)
    // A list item inside a prompt may happen to name an assistant.
    if (!areAlike(a, b))
      return (
        (takesTurns && !b.isGeneric && (b.isPlain || b.shape !== '-')) ||
        (a.isSpoken && b.isPlain && !b.isGeneric && b.shape === ':')
      )
    if (!a.isPlain || !b.isPlain) return takesTurns || (a.isSpoken && !b.isGeneric && assistant.lines.length >= user.lines.length)
    // “Model: name” is a header's field, and “Agent” or “Model” further down is a document's section.
    const isField = b.key.endsWith('model') && b.rest.trim() !== ''
    const isSpeaker = (isExport && b.rest.trim() === '') || (firstLine(user) <= this.#bodyStart && !isField)
    const isWeak = a.shape === '-' || (a.shape === '' && !a.isSpoken) || (isCommonHeading(b) && !isSpeaker)
    return takesTurns || !isWeak
  }

  /** A copy of one exchange may have only the answer's label, and an export only prompts. */
  #fromOneSide(speakers: readonly Speaker[], isExport: boolean): Speakers | undefined {
    const { label } =
      speakers.find(
        ({ label }) => label.isSpoken && label.role === 'assistant' && (!label.rest.trim() || label.key === 'claude responded'),
      ) ??
      speakers.find(({ label }) => isExport && label.isPlain && !label.rest.trim()) ??
      {}
    if (!label) return undefined
    const other = { ...label, key: label.isSpoken ? 'you said' : '', name: '' }
    return label.role === 'user' ? { user: label, assistant: other } : { user: other, assistant: label }
  }

  #startsLate(start: number): boolean {
    const size = (lines: readonly string[]): number => lines.reduce((sum, line) => sum + line.length, 0)
    return start >= PREAMBLE_LINES && size(this.#lines.slice(0, start)) > 0.2 * size(this.#lines)
  }

  /** Whether the dialogue is an example in a document: it starts late, or is short and fills one of several sections. */
  #isQuoted(start: number, changes: number, label: Label): boolean {
    if (this.#startsLate(start)) return true
    const before = this.#lines.slice(0, start)
    const heading = before.findLast((line) => /^#{1,6} /.test(line)) ?? ''
    const section = /^#{2,6} /.exec(heading)?.[0]
    const hasProse = before.some((line) => /^\p{L}[^:]{20,}[.:]\s*$/u.test(line))
    const goesOn = section !== undefined && this.#lines.slice(start).some((line) => line.startsWith(section))
    if (chatHeading.test(heading) && (isHeading(label) || !goesOn)) return false
    return changes <= 5 && hasProse && (goesOn || (section !== undefined && !isHeading(label)))
  }

  /** Speakers that take turns, each pair in the order of its first lines. */
  #pairs(): [Speaker, Speaker][] {
    const compared = [
      ...new Set([
        ...this.#speakers.toSorted((a, b) => b.lines.length - a.lines.length).slice(0, MAX_COMPARED),
        ...this.#speakers.slice(0, MAX_COMPARED),
      ]),
    ].sort((a, b) => firstLine(a) - firstLine(b))
    return compared
      .flatMap((a, at) => compared.slice(at + 1).map((b) => ({ a, b, changes: changesOf(a, b) })))
      .filter(({ a, b, changes }) => {
        const [fewer, more] = [Math.min(a.lines.length, b.lines.length), Math.max(a.lines.length, b.lines.length)]
        const hasRole = a.label.isPlain || b.label.isPlain
        // A bare line, or one of a message's several parts, repeats by chance more easily.
        const least =
          hasRole && b.label.role && (a.label.role || isService(b.label)) ? 1 : a.label.shape === '' && !hasRole ? 5 : 3
        const isBalanced = hasRole || more <= 2 * fewer
        return (areAlike(a.label, b.label) || hasRole) && isBalanced && changes >= least && changes + 1 >= 1.5 * fewer
      })
      .sort((x, y) => weightOf(y) - weightOf(x) || x.b.lines.length - y.b.lines.length)
      .map(({ a, b }) => [a, b])
  }

  #isPlausible(a: Speaker, b: Speaker): boolean {
    const isLate = this.#startsLate(firstLine(a)) || (firstLine(a) >= PREAMBLE_LINES && changesOf(a, b) < 5)
    if (isLate && !(a.label.isPlain && b.label.isPlain)) return false
    if (a.label.role && b.label.role && (a.label.isPlain || b.label.isPlain))
      return a.label.role !== b.label.role && (areAlike(a.label, b.label) || changesOf(a, b) >= 3)
    const [first = '', second] = [a, b].map(({ label }) => label.key.split(' ')[0])
    const isNumbered = first === second && !/^(?:speaker|person|participant)$/.test(first)
    const speaks = (one: Speaker): boolean => this.#exampleOf(one) !== '' && (one.label.isPlain || !notAName.test(one.label.key))
    return !isNumbered && speaks(a) && speaks(b) && a.label.shape !== '-'
  }

  /** The start of the speaker's first message. It is empty if the next line repeats too, as a row of buttons does. */
  #exampleOf(speaker: Speaker): string {
    const at = firstLine(speaker)
    if (speaker.label.rest.trim()) return exampleOf(speaker.label.rest)
    const next = this.#lines.slice(at + 1, at + 50).find((line) => /\p{L}|\d$/u.test(line)) ?? ''
    return this.#speakers.some(
      ({ label, lines }) => [0, 1].every((n) => this.#lines[lines[n] ?? -1] === next) && label.shape === speaker.label.shape,
    )
      ? ''
      : exampleOf(next)
  }
}

export const isPage = (text: string): boolean =>
  /^\s*(?:<\?xml[^<>]*>\s*)?(?:<!--[^>]{0,2000}>\s*){0,5}<(?:!doctype html|html|head|body|meta|!-- saved from)/i.test(text)
/** Whether the text is a page or JSON, whose lines are not labels. */
export const isMarkup = (text: string): boolean => isPage(text) || /^\s*(?:\{\s*"|\[\s*[{[])/.test(text)

/** What to ask before pasted text is saved. Empty if there is nothing to ask. */
export function speakerChoices(text: string): SpeakerChoice[] {
  if (isMarkup(text)) return []
  const labels = Labels.of(text)
  return labels.certain() ? [] : labels.choices()
}

/** Each line's role, if it is a label of these speakers. A prompt that the usual assistant does not answer may have another's answer. */
export function rolesOf(
  labels: readonly (Label | undefined)[],
  { user, assistant, others }: Speakers,
): (LabelRole | undefined)[] {
  const is = (label: Label, usual: Label): boolean =>
    label.key === usual.key && (label.shape === usual.shape || (label.isSpoken && usual.isSpoken))
  const roles = labels.map((label): LabelRole | undefined => {
    if (!label) return undefined
    if (is(label, user)) return 'user'
    if (is(label, assistant) || (label.shape === assistant.shape && others?.includes(label.key))) return 'assistant'
    return label.role === 'system' && label.isPlain && label.shape === user.shape && !user.isSpoken ? 'system' : undefined
  })
  // Before the first prompt, “Assistant: Claude” is a header's field if the real labels have their own lines.
  const first = roles.indexOf('user')
  if (first > 0 && !labels[first]?.rest && !labels[roles.indexOf('assistant', first)]?.rest)
    for (let at = 0; at < first; at++) if (labels[at]?.rest && !labels[at]?.isSpoken) roles[at] = undefined
  let stranger: number | undefined
  let isAnswered = true
  for (let at = 0; at <= labels.length; at++) {
    const label = labels[at]
    if (at === labels.length || roles[at] === 'user') {
      if (!isAnswered && stranger !== undefined) roles[stranger] = 'assistant'
      isAnswered = false
      stranger = undefined
    } else if (roles[at] === 'assistant') isAnswered = true
    else if (
      label?.role === 'assistant' &&
      label.isPlain &&
      label.shape === assistant.shape &&
      (!label.isGeneric || assistant.isGeneric)
    )
      stranger ??= at
  }
  addOtherPrompts(labels, roles, user)
  return roles
}

/** An answer that follows no prompt may follow one with another label, such as “Me” or “Follow-up prompt”. */
function addOtherPrompts(labels: readonly (Label | undefined)[], roles: (LabelRole | undefined)[], user: Label): void {
  let other: number | undefined
  let isAsked = false
  for (const [at, label] of labels.entries())
    if (roles[at] === 'user') isAsked = true
    else if (roles[at] === 'assistant') {
      if (!isAsked && other !== undefined) roles[other] = 'user'
      isAsked = false
      other = undefined
    } else if (label && isOtherPrompt(label, user)) other ??= at
}

/** Answers have headings such as “Question” and “User guide”, which are not meant. */
export const isOtherPrompt = (label: Label, user: Label): boolean =>
  label.role === 'user' &&
  label.shape === user.shape &&
  !user.isSpoken &&
  (/\bprompt$/.test(label.key)
    ? !/\b(?:system|example|sample)\b/.test(label.key)
    : label.isPlain && (!label.isGeneric || user.isGeneric))
