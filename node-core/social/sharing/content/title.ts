/** The title of a share. */
import type { Message } from '../../../contract/content.ts'
import { subjectOf } from '../../../contract/library/title.ts'
import { isFromPrompt, titleFromAnswers } from '../../../library/conversations/index.ts'

interface SharedText {
  role: string
  kind: string
  text: string
}
/** A line is never cut, because half a secret would not be detected. */
const MAX_LINE = 100

/**
 * A title that was derived from a prompt or an answer quotes it. If the share leaves those words out, its own first prompt names it instead.
 * @param opening loads the conversation's first messages
 */
export async function titleWithin(
  title: string,
  shared: readonly SharedText[],
  opening: () => Promise<readonly Message[]>,
): Promise<string | undefined> {
  const quoted = title.replace(/…$/, '')
  if (shared.some(({ text }) => text.includes(quoted))) return title
  const messages = await opening()
  if (!isFromPrompt(title, messages) && title !== titleFromAnswers(messages)) return title
  const prompts = shared.filter(({ role, kind }) => role === 'user' && (kind === 'prose' || kind === 'heading'))
  const line = subjectOf(prompts.map(({ text }) => text).join('\n'))
  return line && line.length <= MAX_LINE ? line : undefined
}
