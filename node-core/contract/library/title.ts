/** Derives a title from text that has none. */
import { sourceFacts } from './sources.ts'

const MAX_LENGTH = 80

/** The first non-blank line without heading marks, shortened at a word boundary. */
export function titleFromText(text: string): string | undefined {
  const line = /^(?!```).*\S.*$/m
    .exec(text.trimStart().slice(0, 2000))?.[0]
    .replace(/^#+\s+/, '')
    .trim()
  if (!line || line.length <= MAX_LENGTH) return line?.toWellFormed() || undefined
  const cut = line.slice(0, MAX_LENGTH)
  const space = cut.lastIndexOf(' ')
  return `${(space > MAX_LENGTH / 2 ? cut.slice(0, space) : cut).replace(/[\uD800-\uDBFF]$/, '')}…`.toWellFormed()
}

/** Replaces the word in which `titleFromText` had to cut `title`. `shown` is that title, possibly with other words replaced. */
export const withoutCutWord = (title: string, shown: string, replacement: string): string =>
  title.length === MAX_LENGTH + 1 ? shown.replace(/[!-Z\\^-~]+…$/, replacement) : shown

/** What agents write before a plan that the user has approved. */
const planLeadIn = /^\s*(?:please )?implement (?:the following|this|the) plan[:.]?[ \t]*(?:\n|$)/i
/** Headings that every plan has. */
const planSection = /^(?:(?:implementation )?plan|context|summary|overview|goals?|background|problem):?$/i
/** A prefix of pasted text: a terminal's prompt sign, or a label such as `**Summary:**`. */
const pastedLeadIn = /^(?:[❯›⏺●]\s*|\*\*(?:summary|context|overview|goal|task|background|problem)(?::\*\*|\*\*(?::|$))\s*)+/i
const smallTalk =
  /^(?:(?:say |just say )?(?:hi|hello|hey|hallo|hola|yo)(?: (?:there|world|claude|codex|gemini))?|(?:(?:this is |just )a )?test(?:ing)?[ \d]*|ping|warmup|ok(?:ay)?|yes|no|y|thanks|thank you|continue|go(?: on| ahead)?|resume|exit|quit|clear|help|are you there|who are you|what model are you|こんにちは|テスト|你好|مرحبا)[\s.!?]*$/i
const lookAround = /^!? ?(?:(?:ls|ll|pwd|whoami|git (?:status|diff|log))(?: -[\w-]+)*|(?:ls|cd|echo) \S+)$/

/** Whether a prompt only greets, tries the program out, or tells it to continue. */
export const isSmallTalk = (line: string): boolean => !/\p{L}/u.test(line) || smallTalk.test(line) || lookAround.test(line)

/** The placeholders that services use until a conversation is named. */
const placeholder =
  /^(?:new (?:chat|conversation|session|thread|task)(?: - \d{4}-[\d:.TZ-]+| \(?\d+\)?)?|untitled(?: (?:chat|conversation|session))?|neuer chat|neue unterhaltung|nuevo chat|nueva conversación|nouveau chat|nouvelle (?:conversation|discussion)|novo chat|nova conversa|nuova chat|новый чат|新しいチャット|新对话|新聊天|새 채팅|(?:دردشة|محادثة) جديدة)$/i
const programs = ['Copilot', 'Cline', ...sourceFacts.map(({ name }) => name)].join('|')
/** What an exporter writes above every conversation, such as “Codex conversation”. */
const fixedHeading = new RegExp(
  String.raw`^[^\p{L}\d]{0,8}(?:(?:${programs})(?: CLI)? )?(?:chat|conversation|session|transcript)(?: (?:export|log|history|transcript))?$`,
  'iu',
)
export const isPlaceholderTitle = (title: string): boolean => placeholder.test(title.trim()) || fixedHeading.test(title.trim())

/** The words of a reply that only points at something said before. */
const pointing = new Set(
  `a add again ahead all also and another both can changes commit continue could discuss do fine fix for go good great i it just keep going let lets looks me more next no
  now of ok okay on option please proceed push s same so sounds sure that the them then these thing this those too try we yeah yep yes you`.split(
    /\s+/,
  ),
)
const onlyPoints = (line: string): boolean =>
  line.length < 60 &&
  (line.toLowerCase().match(/\p{L}+/gu) ?? []).every((word, at) => pointing.has(word) || (at > 0 && word === 'one'))
/** A program's notice that stands where a prompt would. */
const notice =
  /^\s*(?:Operation stopped by hook|(?:Stop|UserPromptSubmit) (?:hook feedback|operation blocked)|\[Request interrupted)/

/** One of these characters says about as much as two or three letters. */
const dense = /[\p{sc=Han}\p{sc=Hangul}\p{sc=Hiragana}\p{sc=Katakana}]/gu
const lengthOf = (line: string): number => line.replace(dense, 'aa').replace(/[^\p{L}\p{M}\d]/gu, '').length
const wordsIn = (line: string): number => line.trim().split(/\s+/).length

/** A word or two, a label for what follows, or a bare address. In any language, it is a title only for want of a better one. */
export const isSlight = (line: string): boolean =>
  (wordsIn(line) <= 2 && lengthOf(line) <= 12) ||
  (/[:：]\**$/.test(line) && wordsIn(line) <= 4 && lengthOf(line) <= 32) ||
  /^<?https?:\/\/\S+$/.test(line)

/** Whether a title says nothing about its conversation, or begins with clutter. */
export const isWeakTitle = (title: string): boolean =>
  isSmallTalk(title) ||
  isPlaceholderTitle(title) ||
  onlyPoints(title) ||
  notice.test(title) ||
  planLeadIn.test(title) ||
  pastedLeadIn.test(title) ||
  /^\/[\w:-]+$/.test(title)

function* subjectsIn(prompt: string): Generator<string, undefined> {
  if (notice.test(prompt)) return
  const isPlan = planLeadIn.test(prompt)
  for (const written of prompt.trimStart().split('\n', 20)) {
    const line = written
      .trim()
      .replace(/^#+\s+/, '')
      .replace(pastedLeadIn, '')
    if (line.startsWith('```') || isWeakTitle(line.slice(0, 2 * MAX_LENGTH)) || (isPlan && planSection.test(line))) continue
    yield isPlan ? line.replace(/^(?:implementation )?plan ?[:–—-]\s+/i, '') : line
    if (isPlan) return
  }
}

/** The whole line at which a prompt starts to say what it is about: a plan's heading, or else the first line with substance. */
export const subjectOf = (prompt: string): string | undefined => subjectsIn(prompt).next().value

/** Like `subjectOf`, for a line that must stand alone. A slight one gives way to a later one before any code. */
export const titleLineOf = (prompt: string): string | undefined =>
  [...subjectsIn(prompt.split('```', 1)[0] ?? '')].find((line) => !isSlight(line.slice(0, 2 * MAX_LENGTH))) ?? subjectOf(prompt)
