/** Finds the labels by which text copied from a chat site names its two speakers. */

export interface SpeakerLabels {
  user: string
  assistant: string
}

/** "You said" as chat sites write it for screen readers. Copying a page copies it too. */
const youSaid = new RegExp(
  `^(?:${[
    'you (?:said|asked)|vous avez dit|tu as dit|du hast gesagt|sie haben gesagt|du sagtest|sie sagten|(?:tú )?dijiste|has dicho',
    'você disse|disse|disseste|hai detto|(?:jij|je|u) zei|du sa(?:de|gde)?|sinä sanoit|sanoit|powiedziałeś\\S{0,5}|napisałeś\\S{0,5}',
    'ai spus|siz dediniz|dediniz ki|anda berkata|anda bilang|bạn đã nói|вы сказали|ви сказали|είπατε|قلت|لقد قلت|אמרת|आपने कहा',
    'คุณพูดว่า|あなた|あなたの発言|あなたのプロンプト|[你您][说說]|나의 말|말씀하신 내용',
  ].join('|')})$`,
  'iu',
)
const assistantName = /(?:^|[^a-z])(?:chatgpt|claude|gemini|copilot|grok|deepseek|perplexity|le chat)(?![a-z])/i
/** Without a colon, only these words make an assistant's name a label. */
const said = /(?:said|responded|response|a dit|gesagt|dijo|dicho|disse|detto|zei|сказал|[说說]|回答|응답)$/i

const MAX_LABEL_LENGTH = 40
const MAX_CANDIDATES = 50

export interface LabelledLine {
  label: string
  /** The text after the label's colon. */
  rest: string
  hasColon: boolean
}

/** A line's possible label: the words before its first colon, or the whole of a short line. */
export function labelIn(line: string): LabelledLine | undefined {
  const plain = line.slice(0, 200).replace(/^#{1,6} +/, '')
  const colon = plain.search(/:(?=\s|\*\*|$)|：/)
  const label = (colon < 0 ? plain : plain.slice(0, colon)).replace(/^\*\*|\*\*$/g, '').trimEnd()
  if (label.length > MAX_LABEL_LENGTH || !/^\p{L}/u.test(label)) return undefined
  const rest = colon < 0 ? '' : line.slice(Math.min(line.length, 200) - plain.length + colon + 1).replace(/^\*\*/, '')
  return { label, rest: rest.trim(), hasColon: colon >= 0 }
}

/** Whether the line is a chat site's own label of an answer, such as "ChatGPT said:", and unlikely to be prose. */
export function isSiteAnswerLabel(line: string): boolean {
  const { label = '', rest } = labelIn(line) ?? {}
  if (label === 'Claude responded') return true
  return !rest && /^(?:ChatGPT|Gemini|Copilot) ?\S+(?: \S+)?$/.test(label) && said.test(label) && !/response$/i.test(label)
}

/** The labels of a known site, if the first of them is within `preamble` lines. */
export function knownLabels(lines: readonly string[], preamble: number): SpeakerLabels | undefined {
  const isPromptLabel = (line: string): boolean => youSaid.test(labelIn(line)?.label ?? '')
  const start = lines.slice(0, preamble).findIndex((line) => isPromptLabel(line) || isSiteAnswerLabel(line))
  if (start < 0) return undefined
  // A copy of one exchange may have only the answer's label.
  const user = labelIn(lines.find(isPromptLabel) ?? '')?.label ?? 'You said'
  // A message may name an assistant too. The label is the one that follows the most prompts.
  const followed = new Map<string, Set<number>>()
  let prompts = 0
  for (const line of lines.slice(start)) {
    const { label = '', hasColon } = labelIn(line) ?? {}
    if (label === user) prompts++
    else if (assistantName.test(label) && (hasColon || said.test(label)) && label.split(' ').length <= 4)
      followed.set(label, (followed.get(label) ?? new Set<number>()).add(prompts))
  }
  const score = ([label, after]: [string, Set<number>]): number => after.size + (said.test(label) ? 0.5 : 0)
  const [best] = [...followed].sort((a, b) => score(b) - score(a))
  return best && { user, assistant: best[0] }
}

/** Two labels that take turns, at least twice each, in the order in which they first appear. Who is who is not known. */
export function alternatingLabels(lines: readonly string[]): [string, string] | undefined {
  const places = new Map<string, number[]>()
  for (const [at, line] of lines.entries()) {
    const label = labelIn(line)?.label
    if (label && !places.get(label)?.push(at)) places.set(label, [at])
  }
  const repeated = [...places].filter(([, at]) => at.length >= 2).slice(0, MAX_CANDIDATES)
  const speaks = (from: number, to: number): boolean => to > from + 1 || Boolean(labelIn(lines[from] ?? '')?.rest)
  let best: { labels: [string, string]; turns: number } | undefined
  for (const [index, [first, a]] of repeated.entries())
    for (const [second, b] of repeated.slice(index + 1)) {
      const turns = a.length + b.length
      if (turns <= (best?.turns ?? 0) || a.length < b.length || a.length > b.length + 1) continue
      if (b.every((at, n) => (a[n] ?? at) < at && at < (a[n + 1] ?? Infinity) && speaks(a[n] ?? at, at)))
        best = { labels: [first, second], turns }
    }
  return best?.labels
}

/** Whether the text has labels that need no confirmation: a known site's, or words such as `User` and `Assistant`. */
const isObvious = (lines: readonly string[], [first, second]: [string, string]): boolean =>
  knownLabels(lines, lines.length) !== undefined ||
  (/^(?:user|you|me|human|prompt|question|q)$/i.test(first) &&
    (/^(?:assistant|agent|ai|bot|model|response|answer|a)$/i.test(second) || assistantName.test(second)))

/** The labels to ask the user about before pasted text is saved. */
export function labelsToConfirm(text: string): [string, string] | undefined {
  if (/^\s*</.test(text)) return undefined
  const lines = text.split(/\r\n?|\n/)
  const labels = alternatingLabels(lines)
  return labels && !isObvious(lines, labels) ? labels : undefined
}
