/** The one way by which text from the library reaches an assistant: over MCP, in the brief and in a continued session. */
import { bareSecretsIn, type Messages } from './bare-secrets.ts'
import type { AssistantText, Checked } from './checked.ts'
import { removeCredentials } from './credentials.ts'
import { messagesWithoutCredentials, textsOfPart } from './messages-without-credentials.ts'

/** Each method fails if the text cannot be checked. */
interface Filter<Text, Mark> {
  /** Takes whole texts. Cut them afterwards. `bare` are the finds of `bareSecrets`. */
  texts(texts: readonly string[], bare?: readonly string[]): Promise<Text[]>
  messages<Message extends Messages[number]>(messages: readonly Message[]): Promise<(Message & Mark)[]>
  /**
   * For a title or a snippet, which may hold half a token, or a password without its label. Words that could be one are looked
   * up in the messages that `source` loads, and go if they are part of a credential there.
   */
  excerpts(texts: readonly string[], source: () => Promise<Messages>): Promise<Text[]>
}
export type AssistantFilter = Filter<AssistantText, Checked<unknown>>

const separator = /[\s"'`“”‘’(),;=:/\\<>[\]{}|]+/
const mayBeSecret = /^(?=.*\d)(?=.*\p{L}).{6}|^(?=.*\w[!@#$%^&*]+\w).{6}|^.{15}/u
/** The rules look this far for a label. */
const CONTEXT = 400
/** A word is looked up in this many texts at most. */
const MAX_PLACES = 40

/** A label, and the start of its value. It finds the passwords that look like words. */
const labelledValue = /(?:pass|pwd|secret|token|key)\w{0,20}["'`*]{0,2}(?: ?[=:] ?| is | )["'`*]{0,2}(?=(\S.{5}))/gi
/** A shorter word is not removed where it recurs. */
const longWord = /\p{L}{11}/u

/** A piece of a conversation, which is checked for whether `word` is part of a credential there. */
interface Place {
  word?: string
  text: string
}

const trimmed = (word: string): string => word.replace(/^[*_…"'`“‘([]+|[.,:;!?*_…"'`”’)\]]+$/g, '')
const count = (text: string, word: string): number => text.split(word).length

const REMOVED = '[redacted secret]'
const withoutWord = (text: string, word: string): string =>
  text
    .split(REMOVED)
    .map((piece) => piece.replaceAll(word, REMOVED))
    .join(REMOVED)

function candidatesIn(text: string): string[] {
  return text.split(/\s+/).flatMap((word, at, { length }) => {
    const pieces = word.split(separator).map(trimmed)
    const found = pieces.filter((piece) => mayBeSecret.test(piece))
    // A password can hold separators. One piece is enough to find it, unless the text's edge has cut it.
    const isNeeded = (found.length === 0 || at === 0 || at === length - 1) && /\d/.test(word)
    return isNeeded && mayBeSecret.test(trimmed(word)) ? [...found, trimmed(word)] : found
  })
}

function placesOf(word: string, texts: readonly string[]): Place[] {
  return texts
    .values()
    .filter((text) => text.includes(word))
    .take(MAX_PLACES)
    .map((text) => {
      const [first, last] = [text.indexOf(word), text.lastIndexOf(word)]
      return { word, text: text.slice(Math.max(0, first - CONTEXT), Math.min(last, first + 10 * CONTEXT) + CONTEXT) }
    })
    .toArray()
}

/** The labelled values that the excerpt may repeat. */
function labelledPlaces(excerpt: string, texts: readonly string[]): Place[] {
  return texts
    .values()
    .flatMap((text) => text.matchAll(labelledValue))
    .filter(([, start = '']) => excerpt.includes(start))
    .take(MAX_PLACES)
    .map(({ index, input }) => ({ text: input.slice(Math.max(0, index - CONTEXT), index + CONTEXT) }))
    .toArray()
}

const removing: Filter<string, unknown> = {
  texts: removeCredentials,
  messages: messagesWithoutCredentials,
  async excerpts(texts, source) {
    const checked = await removeCredentials(texts)
    const words = [...new Set(checked.flatMap(candidatesIn))]
    if (words.length === 0 && !checked.some((text) => longWord.test(text))) return checked
    const messages = await source()
    const whole = messages.flatMap(({ parts }) => parts.flatMap(textsOfPart))
    const places = [...words.flatMap((word) => placesOf(word, whole)), ...checked.flatMap((text) => labelledPlaces(text, whole))]
    if (places.length === 0) return checked
    // Read together with the places, the excerpts lose every credential that they hold whole. The words cover those that are cut.
    const redacted = await removeCredentials([...texts, ...places.map(({ text }) => text)], bareSecretsIn(messages))
    const secrets = places
      .flatMap(({ word, text }, at) => (word && count(redacted[texts.length + at] ?? '', word) < count(text, word) ? word : []))
      .sort((a, b) => b.length - a.length)
    const without = (text: string): string => [...new Set(secrets)].reduce(withoutWord, text)
    return redacted.slice(0, texts.length).map(without)
  },
}
const showing: Filter<string, unknown> = {
  texts: async (texts) => [...texts],
  messages: async (messages) => [...messages],
  excerpts: async (texts) => [...texts],
}

export const assistantFilter = ({ showSecrets }: { showSecrets?: boolean | undefined }): AssistantFilter =>
  (showSecrets ? showing : removing) as AssistantFilter
