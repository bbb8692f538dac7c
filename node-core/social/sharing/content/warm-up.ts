/** Makes the next preview quick. The first one otherwise waits for a thread to start and for the rules' patterns to compile. */
import type { ConversationId } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import { isIncluded } from '../../../contract/social/share-choices.ts'
import { checksFor } from './check.ts'
import { compose } from './compose.ts'
import type { AccountCall } from './select.ts'
import type { ContentServices } from './services.ts'

const SAMPLE_UNITS = 100
const SAMPLE_CHARACTERS = 20_000

/** Checks the start of the conversation, without its files or the name model, and discards the result. Error: `not-found`. */
export async function warmUp(deps: ContentServices, call: AccountCall, conversation: ConversationId): Promise<void> {
  const { items } = decoded(await deps.library['conversations.units']({ conversation, limit: SAMPLE_UNITS }, call))
  let room = SAMPLE_CHARACTERS
  const units = items.flatMap((unit) => {
    const text = isIncluded(unit, unit, {}) ? unit.text.slice(0, room) : ''
    room -= text.length
    return text ? { ...unit, text, code: undefined } : []
  })
  const material = { units, title: undefined, quote: undefined, readBlob: async () => undefined }
  await compose({ ...material, ...(await checksFor(deps, call)) }, { attachments: false })
}
