/** The part of a repair that needs the readers' rules. It is loaded only when there is a session to repair. */

import type { Conversation, Message } from '../../contract/content.ts'
import { linkCopy, restateAuthors } from './authors.ts'
import { createPromptKeeper, type PromptKeeperDeps } from './intake/annotated-prompts.ts'
import { findPrompted } from './intake/thread-lookup.ts'
import { recordOrigins } from './origins.ts'
import { stateSteps } from './steps.ts'

/** Corrects a stored session in place, and leaves it only the messages that have changed. Notes stay on their text. */
export async function repairSession(
  deps: PromptKeeperDeps,
  session: Conversation,
  hasChanged: (message: Message) => boolean,
): Promise<void> {
  restateAuthors(session)
  stateSteps(session)
  recordOrigins(session)
  await linkCopy(session, (...sought) => findPrompted(deps, ...sought))
  session.messages = session.messages.filter(hasChanged)
  if (session.messages.length > 0) await createPromptKeeper(deps)(session)
}
