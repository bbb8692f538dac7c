/** Reads one line as a speaker's label, whatever stands around the name. Only the whole text shows whether it is one. */

export type LabelRole = 'user' | 'assistant' | 'system'

export interface Label {
  /** The marks that open the line: `##`, `>`, `**`, `[` or `-`. Otherwise `:` if the name has a colon, or nothing. */
  shape: string
  /** The name as written, without brackets, emoji, dates and details. */
  name: string
  /** The same for all labels of one speaker. */
  key: string
  role: LabelRole | undefined
  /** The name says nothing but the role, unlike “User guide”. */
  isPlain: boolean
  /** It names a kind of text, such as “Answer”. Answers use the same words as headings. */
  isGeneric: boolean
  /** A chat site's own wording, such as “You said”. */
  isSpoken: boolean
  /** The message's first words, if they are on the same line. */
  rest: string
}

const anyOf = (...lists: string[]): RegExp => new RegExp(`^(?:${lists.join('|')})$`, 'iu')

/** "You said" as chat sites write it for screen readers. Copying a page copies it too. */
const youSaid = anyOf(
  'you (?:said|asked)|vous avez dit|tu as dit|du hast gesagt|sie haben gesagt|du sagtest|sie sagten|(?:tú )?dijiste|has dicho',
  'você disse|disse|disseste|hai detto|(?:jij|je|u) zei|du sa(?:de|gde)?|sinä sanoit|sanoit|powiedziałeś.{0,5}|napisałeś.{0,5}',
  'ai spus|siz dediniz|dediniz ki|anda berkata|anda bilang|bạn đã nói|вы сказали|ви сказали|είπατε|قلت|لقد قلت|אמרת|आपने कहा',
  'คุณพูดว่า|あなた|あなたの発言|あなたのプロンプト|[你您][说說]|나의 말|말씀하신 내용',
)
const said = anyOf(
  'said|says|asked|responded|replied|wrote|dit|gesagt|dijo|dicho|disse|detto|zei|сказал|[说說]|の発言|の回答|의|말|응답',
)
const service = anyOf(
  'chatgpt|gpt|claude|gemini|bard|copilot|grok|deepseek|perplexity|llama|mistral|qwen|kimi|cursor|codex|cascade|bing',
)
const roleWords: readonly (readonly [LabelRole, RegExp])[] = [
  [
    'user',
    anyOf(
      'user|you|me|human|usu[aá]rio|utilisateur|utente|benutzer|nutzer|vous|пользователь|вы|用[户戶]|使用者|我|ユーザー?|사용자|المستخدم',
    ),
  ],
  [
    'assistant',
    anyOf(
      'assistant|agent|ai|bot|chatbot|model|llm|asistente|assistente?|ia|ki|ассистент|ии|助手|アシスタント|어시스턴트|المساعد',
    ),
  ],
  ['assistant', service],
  ['system', anyOf('system')],
]
const kindWords: readonly (readonly [LabelRole, RegExp])[] = [
  ['user', anyOf('prompt|question|query|q|frage|pregunta|pergunta|вопрос|问题?|提问|質問|질문')],
  ['assistant', anyOf('response|answer|reply|a|antwort|respuesta|resposta|réponse|ответ|答|回答|답변')],
]
/** Words that a label may have beside its role: its kind, and parts of a model's name. */
const filler = anyOf(
  'message|turn|from|the|my|your|input|output|request|at|on|utc|hat|ha|heeft|github|google|microsoft|openai|code|chat|cli',
  'opus|sonnet|haiku|pro|flash|mini|turbo|preview|thinking|[ovrb]',
)

const MAX_LINE_LENGTH = 300
const MAX_NAME_LENGTH = 40
const MAX_WORDS = 5

const details =
  /\((?:[^()]|\([^()]{0,60}\)){0,160}\)|（[^（）]{0,160}）|\[![\w-]{1,20}\][+-]?|<\/?(?:a|b|p|h\d|em|div|span|strong|small|sub|sup|time|kbd|center|summary|details|img|font)\b[^<>]{0,160}>/g
const dates =
  /\b(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]{0,6}\.? \d[\d, ]{0,8}|(?:\d{1,4}(?:[-/.:T_]\d{1,6}){2,7}Z?|\d\d?:\d\d)(?:\s?[AaPp][Mm]\b)?/g
const colon = /(?<!\d)[:：](?!\/\/)(?=[\s*_<\]]|\P{ASCII}|$)|：|(?<=\d):(?=[\s*_]|$)/u
/** A name whose colon has no space after it. In lower case it is more often code, such as `a:hover`, so words must follow. */
const tightName = /^(?:\p{Lu}[\p{L}\d-]{0,19}(?: \p{L}{1,12})?(?=:[\p{L}\d"“'¿])|\p{Ll}{2,20}(?=:\p{L}+ \p{L}))(?<!\d(?=:\d))/u
/** A name in brackets or bold, with the message after it. */
const enclosed =
  /^[^\p{L}[*<【]{0,8}(?:\[[\d :/.TZ-]{4,30}\] ?)?(?:\[[^[\]]{1,60}\](?!\()|\*\*[^*]{1,60}\*\*|【[^【】]{1,60}】)(?= ?[\p{L}"“`])/u

const blanked = (text: string): string => ' '.repeat(text.length)

function shapeOf(line: string, hasColon: boolean): string {
  const mark = /^(?:#{1,6}(?!#)|>|[-*+](?= )|\d{1,3}\.(?= ))/.exec(line)?.[0].replace(/^[*+\d].*/, '-')
  const start = line.slice(0, Math.max(0, line.search(/\p{L}/u)))
  return mark ?? (/\*\*|__/.test(start) ? '**' : /[[<【]|[=─━-]{2}/.test(start) ? '[' : hasColon ? ':' : '')
}

function meaningOf(name: string, words: readonly string[]): Pick<Label, 'role' | 'isPlain' | 'isGeneric' | 'isSpoken'> {
  if (youSaid.test(name)) return { role: 'user', isPlain: true, isGeneric: false, isSpoken: true }
  const roleIn = (lists: typeof roleWords, word: string): LabelRole | undefined => lists.find(([, list]) => list.test(word))?.[0]
  const named = new Set(words.flatMap((word) => roleIn(roleWords, word) ?? []))
  // “A” is a role only on its own, unlike in “Option A”.
  const kinds = new Set(words.flatMap((word) => ((word.length > 1 || words.length === 1) && roleIn(kindWords, word)) || []))
  const roles = named.size > 0 ? named : kinds
  const [role] = roles.size === 1 ? roles : []
  const isKnown = (word: string): boolean =>
    Boolean(roleIn(roleWords, word) ?? roleIn(kindWords, word)) || filler.test(word) || said.test(word)
  return {
    role,
    isPlain: role !== undefined && words.every(isKnown),
    isGeneric: named.size === 0,
    isSpoken: words.some((word) => service.test(word)) && said.test(words.at(-1) ?? ''),
  }
}

/** Latin words are split from those of scripts without spaces, as in “ChatGPT说”. */
const wordsIn = (name: string): string[] =>
  name.toLowerCase().match(/[\p{Script=Latin}]+|(?:(?!\p{Script=Latin})[\p{L}\p{M}])+/gu) ?? []

export function labelIn(written: string): Label | undefined {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: text from a terminal has colour codes
  const line = written.replace(/\x1b\[[\d;]*m/g, '').replace(/^[ \ufeff]{1,3}(?=\S)/, '')
  if (!/^[^\s|`"]/.test(line)) return undefined
  const start = line
    .slice(0, MAX_LINE_LENGTH)
    .replace(/\u00a0|\ufe0f/g, ' ')
    .replace(details, blanked)
    .replace(dates, blanked)
  const colonAt = tightName.exec(start)?.[0].length ?? start.search(colon)
  const bracket = enclosed.exec(start)?.[0].length
  const isEnclosed = bracket !== undefined && (colonAt < 0 || colonAt > bracket + 20) && !/^[#>]/.test(line)
  const end = isEnclosed ? bracket : colonAt < 0 ? line.length : colonAt
  if (end > MAX_LINE_LENGTH) return undefined
  // Of “Turn 3 — User · gpt-5”, the piece with the role is the name.
  const pieces = start
    .slice(0, end)
    .split(/ [-–—·•|/@] |\] ?\[|\*\*_? (?=.)/)
    .map((piece) => piece.replace(/^\P{L}+|[^\p{L}\p{M}\p{N}]+$/gu, '').replace(/\s+/g, ' '))
    .filter((piece) => piece !== '')
  if (pieces.length > 4 || pieces.some((piece) => piece.length > MAX_NAME_LENGTH)) return undefined
  const read = pieces.map((name) => {
    const words = wordsIn(name)
    return { name, words, ...meaningOf(name, words) }
  })
  const hasOwnLine = colonAt < 0 && !isEnclosed
  const shape = shapeOf(line, colonAt >= 0)
  const chosen = read.length === 1 ? read[0] : read.find(({ isPlain }) => isPlain)
  if (!chosen || chosen.words.length > MAX_WORDS || (shape === '' && /[.,;?!。]\s*$/.test(line))) return undefined
  if (shape === '' && !chosen.role && /^\d/.test(line)) return undefined
  const { words, ...meaning } = chosen
  return {
    ...meaning,
    shape,
    // Numbers count a role's turns, but tell “Speaker 1” from “Speaker 2”.
    key: meaning.role ? words.join(' ') : meaning.name.toLowerCase(),
    rest: hasOwnLine
      ? ''
      : line
          .slice(isEnclosed ? end : end + 1)
          .replace(/^(?:(?:\*\*|__)_?|\]|<\/\w+>)+|^[*_](?=\s|$)/, '')
          .trimStart(),
  }
}

/** Empties the lines that a command printed between an agent's tags, because none of them is a speaker's label. */
export function withoutOutput(lines: readonly string[]): string[] {
  const own = [...lines]
  let start: number | undefined
  for (const [at, line] of lines.entries())
    for (const [, closes] of line.includes('-std') ? line.matchAll(/(?<!`)<(\/?)(?:local-command|bash)-std(?:out|err)>/g) : []) {
      if (closes && start !== undefined) own.fill('', start, at + 1)
      // A label may stand before the opening tag.
      start = closes ? undefined : line.trimStart().startsWith('<') ? at : at + 1
    }
  return own
}
