/** Moves what a page or an exporter puts between and after the turns into `extra.around`: notices, buttons and turn headings. */
import type { Conversation, Message } from '../../../../contract/content.ts'
import { plainLine } from '../shared/markdown-lines.ts'

const MAX_LINE_LENGTH = 250
/** The lines at a turn's end that are looked at. */
const MAX_LINES = 24

/** A site's notice under its last answer, or an exporter's signature. The page's other controls may follow it. */
const notice = new RegExp(
  [
    String.raw`^(?:ChatGPT|Claude|Gemini|Copilot|Grok|Le Chat|Qwen|Kimi|AI)\b[^.]{0,60}(?:(?:can|may) (?:make mistakes|display inaccurate|produce inaccurate)|kann Fehler machen|puede cometer errores|peut (?:faire|commettre) des erreurs|pode cometer erros|può commettere errori|может (?:допускать ошибки|ошибаться)|可能会犯错|必ずしも正しいとは限りません|不正確な情報|실수를 할 수)`,
    '^AI-generated(?:, for reference only| content may be)|^(?:本回答|内容)由 ?AI ?生成',
    String.raw`^[*_>\s]*(?:<\w+>)?(?:Powered by \[[^\]]{1,40}Exporter\]|(?:(?:This )?(?:chat|conversation) (?:was )?)?(?:Exported|Generated|Saved) (?:with|by|from|using|via|on) .{0,80}(?:export|https?:|\b20\d\d\b|ChatGPT|Claude|Gemini)|End of (?:the )?(?:chat|conversation|transcript)\W*$)`,
  ].join('|'),
  'i',
)
const rule = /^(?:(?:[-*_=─━] ?){3,}|<!--[^<>]*-->|<hr ?\/?>|<br ?\/?>|<\/div>|<a (?:id|name)="[^"]*"><\/a>)$/
const button = /^(?:Copy|Edit|Retry|Share|Regenerate|Sources|No file chosen|Export to Sheets|Show drafts|\d+ ?\/ ?\d+)$/
const turnHeading =
  /^(?:#{1,6} |\*\*|[-=[]+ ?)\P{L}{0,8}(?:turn|exchange|message|round|interaction|conversation turn) ?#?\d+\P{L}*$/iu

const lastText = ({ parts }: Message): { text: string } | undefined => {
  const part = parts.at(-1)
  return part?.type === 'text' ? part : undefined
}
const lastLine = (text: string): string =>
  text
    .slice(-1000)
    .split('\n')
    .findLast((line) => line.trim() && !rule.test(line.trim()))
    ?.trim() ?? ''
const numbered = (line: string): string | undefined =>
  /^(?:#|\*\*).*\d/.test(line) ? line.replace(/\d+/g, '0').replace(/(?<=0[.:] ).*/, '') : undefined

/** A numbered heading that stands before the first turn and before the second prompt heads every exchange. */
function exchangeHeading(preamble: string, messages: readonly Message[]): string | undefined {
  const second = messages.findIndex(({ role }, at) => at > 0 && role === 'user')
  const before = messages[second - 1]
  const heading = numbered(lastLine(preamble))
  return before && heading === numbered(lastLine(lastText(before)?.text ?? '')) ? heading : undefined
}

/** `isCopied`: the text is from a chat site's page, which has buttons. */
export function separateSurroundings({ messages }: Conversation, preamble: string, isCopied: boolean): void {
  const heading = exchangeHeading(preamble, messages)
  for (const message of messages) {
    const part = lastText(message)
    if (!part) continue
    // The name beside the assistant's picture is copied too.
    if (isCopied && message.role === 'assistant') part.text = part.text.replace(/^(?:ChatGPT|Gemini|Copilot)\n+/, '')
    const lines = part.text.split('\n')
    const first = Math.max(1, lines.length - MAX_LINES)
    const noticeAt = lines.findIndex((line, at) => at >= first && line.length < MAX_LINE_LENGTH && notice.test(plainLine(line)))
    // An answer may quote such a notice, and then goes on in sentences or code.
    const isFooter =
      noticeAt > 0 &&
      (isCopied || message === messages.at(-1)) &&
      lines.slice(noticeAt + 1).every((line) => line.length < 60 && !line.startsWith('```'))
    let end = isFooter ? noticeAt : lines.length
    const isAround = (line: string): boolean =>
      line === '' ||
      rule.test(line) ||
      turnHeading.test(line) ||
      (isCopied && button.test(line)) ||
      (heading !== undefined && numbered(line) === heading)
    while (end > 1 && (lines[end - 1]?.length ?? 0) < MAX_LINE_LENGTH && isAround(plainLine(lines[end - 1] ?? ''))) end--
    if (end === lines.length) continue
    part.text = lines.slice(0, end).join('\n').trimEnd()
    message.extra = { ...message.extra, around: lines.slice(end).join('\n').trim() }
  }
}
