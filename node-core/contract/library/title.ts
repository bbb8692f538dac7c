/** Derives a title from text that has none. */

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

/** Whether a title says nothing about its conversation, or begins with clutter. */
export const isWeakTitle = (title: string): boolean =>
  isSmallTalk(title) || planLeadIn.test(title) || pastedLeadIn.test(title) || /^\/[\w:-]+$/.test(title)

/** The whole line that says what a prompt is about: a plan's heading, or else the first line with substance. */
export function subjectOf(prompt: string): string | undefined {
  const isPlan = planLeadIn.test(prompt)
  for (const written of prompt.trimStart().split('\n', 20)) {
    const line = written
      .trim()
      .replace(/^#+\s+/, '')
      .replace(pastedLeadIn, '')
    if (line.startsWith('```') || isWeakTitle(line.slice(0, 2 * MAX_LENGTH)) || (isPlan && planSection.test(line))) continue
    return isPlan ? line.replace(/^(?:implementation )?plan ?[:–—-]\s+/i, '') : line
  }
  return undefined
}
