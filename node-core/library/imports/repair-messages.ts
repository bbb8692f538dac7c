/** The part of a repair that needs the readers' rules. It is loaded only when there is a conversation to repair. */

import type { Conversation, Message } from '../../contract/content.ts'
import { linkCopy, restateAuthors } from './authors.ts'
import { restoreResumedPrompts } from './formats/cline/cline.ts'
import { unpackEmbedded } from './formats/embedded.ts'
import type { FormatContext } from './formats/format.ts'
import { removeStrayMarkers } from './formats/shared/stray-markers.ts'
import { createPromptKeeper, type PromptKeeperDeps } from './intake/annotated-prompts.ts'
import { findPrompted } from './intake/thread-lookup.ts'
import { recordOrigins } from './origins.ts'
import { completeResults, stateFileOrigins } from './results/index.ts'
import { stateSteps } from './steps.ts'

export interface Stored {
  conversation: Conversation
  isSession: boolean
  /** False while a message has not arrived. A document could then lack an edit. */
  isWhole: boolean
  hasChanged(message: Message): boolean
}

/** Returns a function that corrects a conversation in place, and leaves it only the changed messages. Notes stay on their text. */
export function createMessageRepair(deps: PromptKeeperDeps, files: FormatContext): (stored: Stored) => Promise<void> {
  const keepUnits = createPromptKeeper(deps)
  return async ({ conversation, isSession, isWhole, hasChanged }) => {
    if (conversation.source === 'cline') restoreResumedPrompts(conversation)
    if (isSession) {
      restateAuthors(conversation)
      stateSteps(conversation)
      recordOrigins(conversation)
      await linkCopy(conversation, (...sought) => findPrompted(deps, ...sought))
    } else removeStrayMarkers(conversation)
    await unpackEmbedded(conversation.messages, files)
    if (isWhole) completeResults(conversation)
    stateFileOrigins(conversation)
    conversation.messages = conversation.messages.filter(hasChanged)
    if (conversation.messages.length > 0) await keepUnits(conversation)
  }
}
