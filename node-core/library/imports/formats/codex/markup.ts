/** Removes the markup that Codex's own screen does not show as text. */
import { attempt } from '../../../../contract/attempt.ts'
import type { Json, Message, Part } from '../../../../contract/content.ts'
import { markdownLines } from '../../../../text/markdown-lines.ts'
import { objects, text } from '../fields.ts'

const anyMarkup = /<oai-mem-citation>|:codex-file-citation\{|【F:|^::[a-z]|<\/?proposed_plan>/m
/** Inline code is matched too, so that an answer about the markup stays whole. */
const inline =
  /`[^`]*`|:codex-file-citation\{[^{}]{0,200}?path="([^"]{1,2000})"[^{}]{0,500}\}|【F:([^†】]{1,2000})†[^】]{0,40}】/g
/** Lines that drive the app, such as `::git-commit{cwd="…"}`. A `::code-comment` is part of a review. */
const directive = /^(?:::(?!code-comment)[a-z-]+\{.*\}|<\/?proposed_plan>)\s*$/
const [OPEN, CLOSE] = ['<oai-mem-citation>', '</oai-mem-citation>']

/** Citations of the user's memory file go. A cited file keeps its name, without its folder. */
function cleanAnswer(answer: string): string {
  if (!anyMarkup.test(answer)) return answer
  const kept: string[] = []
  let citing = false
  for (const { line, fenced } of markdownLines(answer)) {
    if (fenced && !citing) kept.push(line)
    else if (citing || !directive.test(line)) {
      let own = ''
      const wasCiting = citing
      for (const piece of line.split(/((?<!`)<\/?oai-mem-citation>)/)) {
        if (piece === OPEN || piece === CLOSE) citing = piece === OPEN
        else if (!citing) own += piece
      }
      const named = own.replace(inline, (all, path?: string, short?: string) =>
        all.startsWith('`') ? all : `\`${(path ?? short ?? '').split(/[\\/]/).at(-1)}\``,
      )
      if (named !== '' || (line === '' && !wasCiting)) kept.push(named)
    }
  }
  return kept.join('\n').trimEnd()
}

/** The answer to a question that the agent asked while it kept working arrives as JSON in a tag. */
function cleanPrompt(prompt: string): string {
  const json = /^\s*<send_user_message_question_reply>([\s\S]*)<\/send_user_message_question_reply>\s*$/.exec(prompt)?.[1]
  const replies = json ? attempt((): Json => JSON.parse(json)) : undefined
  const shown = objects(replies && [replies].flat()).flatMap(({ question, answer }) =>
    text(answer) ? [text(question)?.replace(/^/gm, '> ') ?? [], text(answer) ?? []].flat() : [],
  )
  return shown.length > 0 ? shown.join('\n\n') : prompt
}

/** Changes the message in place. */
export function removeMarkup(message: Message): void {
  const clean = message.role === 'assistant' ? cleanAnswer : cleanPrompt
  message.parts = message.parts.flatMap((part): Part | Part[] => {
    const own = part.type === 'text' ? clean(part.text) : undefined
    if (part.type !== 'text' || own === part.text) return part
    return own ? { ...part, text: own } : []
  })
}
