/** Finds links, mentions and hashtags in what a person wrote: posts, replies and messages. */
import { linksIn } from '../../text/links.ts'

export interface TextPiece {
  kind: 'text' | 'link' | 'mention' | 'tag'
  /** As written, with its sign. */
  text: string
}

const MAX_MATCHES = 20
// Each sign comes before its lookbehind, which would otherwise run at every character.
const tagSign = String.raw`[#＃](?<![\p{L}\p{N}_/&#＃=@].)`
/** Joiners and middle dots are part of a word's spelling in Persian, Sinhala, Catalan and Japanese. */
const tagName = String.raw`(?!\p{M})(?:[\u200c\u200d·・]?[\p{L}\p{M}\p{N}_]){1,100}`
/** Only what could be the start of an email address rules out a mention. Chinese and Japanese put no space before one. */
const mentionSign = String.raw`[@＠](?<![\p{sc=Latin}\p{N}_/@.].)`
const mentionName = String.raw`\w(?:[\w.-]{0,126}\w)?(?:@[a-z\d](?:[a-z\d.-]{0,251}[a-z\d])?(?::\d{1,5})?)?`
const tagOrMention = new RegExp(`(${tagSign}${tagName})|${mentionSign}${mentionName}`, 'giu')
const lastTag = new RegExp(`${tagSign}(?:${tagName}\u200c?)?$`, 'u')
const lastMention = new RegExp(String.raw`(?<!\x60)${mentionSign}([\p{L}\p{M}\p{N}_.:@-]{0,200})$`, 'u')

/** Splits a text into pieces that join to it again. A number such as `#12` is no tag, and nothing inside a link counts. */
export function splitText(text: string): TextPiece[] {
  const pieces: TextPiece[] = []
  let from = 0
  function add(kind: TextPiece['kind'], start: number, end: number): void {
    if (start > from) pieces.push({ kind: 'text', text: text.slice(from, start) })
    if (end > start) pieces.push({ kind, text: text.slice(start, end) })
    from = end
  }
  for (const link of [...linksIn(text), { start: text.length, end: text.length }]) {
    const offset = from
    for (const { 0: name, 1: tag, index } of text.slice(offset, link.start).matchAll(tagOrMention))
      if (!tag || /\p{L}/u.test(tag)) add(tag ? 'tag' : 'mention', offset + index, offset + index + name.length)
    add('link', link.start, link.end)
  }
  return pieces
}

/** The form in which tags are compared: lower case, without the sign and without joiners. */
export const foldTag = (tag: string): string =>
  tag
    .normalize('NFKC')
    .replace(/^#|\u200c|\u200d/g, '')
    .toLowerCase()

function namesIn(markdown: string, kind: TextPiece['kind']): string[] {
  const found = splitText(markdown.replace(/`[^`]*`/g, ' ')).filter((piece) => piece.kind === kind)
  return [...new Set(found.map(({ text }) => foldTag(text.slice(1))))].slice(0, MAX_MATCHES)
}

/** Folded, and not from code. */
export const hashtagsIn = (markdown: string): string[] => (/[#＃]/.test(markdown) ? namesIn(markdown, 'tag') : [])
/** `name` or `name@host`, in lower case, and not from code. */
export const mentionsIn = (markdown: string): string[] => (/[@＠]/.test(markdown) ? namesIn(markdown, 'mention') : [])

/** The unfinished tag that `text` ends with, with its sign. */
export const typedTag = (text: string): string | undefined => lastTag.exec(text)?.[0]
/** The unfinished mention that `text` ends with, without its sign. */
export const typedMention = (text: string): string | undefined => lastMention.exec(text)?.[1]
