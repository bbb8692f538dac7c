/** The title of a share. */

import type { Message } from '../../../contract/content.ts'
import { isFromPrompt, titleFromAnswers } from '../../../library/conversations/index.ts'
import { type SharedText, titleFrom } from '../rules/titles-follow-text.ts'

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
  return titleFrom(shared)
}
