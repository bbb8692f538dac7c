/** The methods for starred answers and passages. */

import type { ContextWith } from '../../base/feature.ts'
import type { stars } from '../../contract/api/library/bookmarks.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { splitMessageId } from '../../contract/ids.ts'
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import type { Handlers } from '../../contract/method.ts'
import { type Library, scoped, unitsOf, type VisibleConversation } from '../conversations/index.ts'
import { aboutOf, pageOfExisting } from './listing.ts'
import { conversationOf, type PartId, splitPartId, starred } from './star-records.ts'

const excerpt = { characters: 400, parts: 8 }
const steps: ReadonlySet<string> = new Set(['reasoning', 'tool-call', 'tool-result', 'unknown'])

/** The last run of text in a message. Text before an earlier tool call only announces that step. */
function conclusionOf<Unit extends { kind: string; text: string }>(units: readonly Unit[]): Unit[] {
  const last = units.findLastIndex(({ kind, text }) => !steps.has(kind) && text.trim() !== '')
  const call = units.findLastIndex(({ kind }, at) => at < last && kind === 'tool-call')
  return units.slice(call + 1).filter(({ kind }) => !steps.has(kind))
}

export function starHandlers(
  { accountOf, clock, records }: ContextWith<'accountOf' | 'clock' | 'records'>,
  library: Library,
): Handlers<typeof stars> {
  /** Error: `not-found`. */
  async function textOf(shown: VisibleConversation, id: PartId): Promise<string> {
    const { message, index } = splitPartId(id)
    const found = await library.message(await library.indexed(shown), splitMessageId(message).message.toHex())
    const all = unitsOf(found.message)
    const units = index === undefined ? conclusionOf(all) : all.filter((unit) => unit.index === index)
    if (index !== undefined && units.length === 0) throw new VivimError('not-found')
    return units
      .slice(0, excerpt.parts)
      .map(({ text }) => withoutMarkers(text.slice(0, 4 * excerpt.characters)).trim())
      .join('\n\n')
  }

  return {
    'stars.list': ({ conversation, ...paging }, call) =>
      pageOfExisting(
        paging,
        (page) => records(call.account).list(starred, { ...page, group: conversation }),
        async ({ value }) => {
          const shown = await library.find(scoped(accountOf, call), conversationOf(value.target))
          let text = await textOf(shown, value.target)
          for (const id of value.rest.slice(0, excerpt.parts))
            if (text.length < excerpt.characters)
              text += `\n\n${(await textOf(shown, id).catch(ignoreErrors('not-found'))) ?? ''}`
          return { ...aboutOf(shown), ...value, text: text.trim().slice(0, excerpt.characters).toWellFormed() }
        },
      ),
    async 'stars.add'({ target, rest }, call) {
      const shown = await library.find(scoped(accountOf, call), conversationOf(target))
      if (rest.some((id) => conversationOf(id) !== shown.id))
        throw new VivimError('bad-request', 'rest: must be in the target’s conversation.')
      // Fails for a message or unit that does not exist.
      await textOf(shown, target)
      await records(call.account).update((batch) => batch.put(starred, target, { target, rest, time: clock.now() }))
      return {}
    },
    async 'stars.remove'({ target }, call) {
      await library.find(scoped(accountOf, call), conversationOf(target))
      await records(call.account).update((batch) => batch.delete(starred, target))
      return {}
    },
  }
}
