/** The one way by which text from the library reaches an assistant: over MCP, in the brief and in a continued session. */
import { type FoundCredentials, overlaps, type Position, valuesOf } from '../../text/found-credentials.ts'
import type { Messages } from './bare-secrets.ts'
import type { AssistantText, Checked } from './checked.ts'
import { removeCredentials } from './credentials.ts'
import { type ExcerptSource, excerptSourceOf, placesIn } from './excerpt-source.ts'
import { messagesWithoutCredentials } from './messages-without-credentials.ts'

/** Each method fails if the text cannot be checked. */
interface Filter<Text, Mark> {
  /** Takes whole texts. Cut them afterwards. `bare` are the finds of `bareSecrets`. */
  texts(texts: readonly string[], bare?: readonly string[]): Promise<Text[]>
  messages<Message extends Messages[number]>(
    messages: readonly Message[],
    stored?: (message: Message) => Position[] | undefined,
  ): Promise<(Message & Mark)[]>
  /**
   * For a title or a snippet, which may hold half a token, or a password without its label. Words that could be one are looked
   * up in the messages that `source` loads, and go if they are part of a credential there. `source` may give their stored secrets instead.
   */
  excerpts(
    texts: readonly string[],
    source: () => Promise<Messages | ExcerptSource | Pick<FoundCredentials, 'secrets'>>,
  ): Promise<Text[]>
}
export type AssistantFilter = Filter<AssistantText, Checked<unknown>>

const separator = /[\s"'`“”‘’(),;=:/\\<>[\]{}|]+/
const mayBeSecret = /^(?=.*\d)(?=.*\p{L}).{6}|^(?=.*\w[!@#$%^&*]+\w).{6}|^.{15}/u
/** A short word of letters alone is not removed where it recurs. */
const mayRecur = /\p{L}{11}|\w[-_.+]\w|\d{6}/u

const trimmed = (word: string): string => word.replace(/^[*_…"'`“‘([]+|[.,:;!?*_…"'`”’)\]]+$/g, '')
const count = (text: string, word: string): number => text.split(word).length

const REMOVED = '[redacted secret]'
const withoutWord = (text: string, word: string): string =>
  text
    .split(REMOVED)
    .map((piece) => piece.replaceAll(word, REMOVED))
    .join(REMOVED)

function withoutWords(texts: readonly string[], words: readonly string[]): string[] {
  const longestFirst = [...new Set(words)].sort((a, b) => b.length - a.length)
  return texts.map((text) => longestFirst.reduce(withoutWord, text))
}

function candidatesIn(text: string): string[] {
  return text.split(/\s+/).flatMap((word, at, { length }) => {
    const pieces = word.split(separator).map(trimmed)
    const found = pieces.filter((piece) => mayBeSecret.test(piece))
    // A password can hold separators. One piece is enough to find it, unless the text's edge has cut it.
    const isNeeded = (found.length === 0 || at === 0 || at === length - 1) && /\d/.test(word)
    return isNeeded && mayBeSecret.test(trimmed(word)) ? [...found, trimmed(word)] : found
  })
}

const removing: Filter<string, unknown> = {
  texts: removeCredentials,
  messages: messagesWithoutCredentials,
  async excerpts(texts, load) {
    const checked = await removeCredentials(texts)
    const words = [...new Set(checked.flatMap(candidatesIn))]
    if (words.length === 0 && !checked.some((text) => mayRecur.test(text))) return checked
    const loaded = await load()
    if ('secrets' in loaded) {
      const cut = words.filter((word) => loaded.secrets.some((secret) => overlaps(secret, word)))
      return loaded.secrets.length > 0 ? withoutWords(await removeCredentials(texts, valuesOf(loaded.secrets)), cut) : checked
    }
    const source = 'texts' in loaded ? loaded : excerptSourceOf(loaded)
    const places = placesIn(source, words, checked)
    if (places.length === 0) return checked
    // Read together with the places, the excerpts lose every credential that they hold whole. The words cover those that are cut.
    const redacted = await removeCredentials([...texts, ...places.map(({ text }) => text)], source.bare)
    const secrets = places.flatMap(({ words, text }, at) =>
      words.filter((word) => count(redacted[texts.length + at] ?? '', word) < count(text, word)),
    )
    return withoutWords(redacted.slice(0, texts.length), secrets)
  },
}
const showing: Filter<string, unknown> = {
  texts: async (texts) => [...texts],
  messages: async (messages) => [...messages],
  excerpts: async (texts) => [...texts],
}

export const assistantFilter = ({ showSecrets }: { showSecrets?: boolean | undefined }): AssistantFilter =>
  (showSecrets ? showing : removing) as AssistantFilter

/** Filters `edited`, which are the `stored` messages with the user's edits. A credential that only an original labels is removed too. */
export const filterEdited = async <Message extends Messages[number]>(
  filter: AssistantFilter,
  stored: readonly Message[],
  edited: readonly Message[],
): Promise<Checked<Message>[]> => (await filter.messages([...stored, ...edited])).slice(stored.length)
