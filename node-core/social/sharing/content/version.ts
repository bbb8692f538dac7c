/** One value for everything outside a share that its content is made from. Reading it loads no message. */
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { CREDENTIAL_RULES } from '../../../text/found-credentials.ts'
import type { SharingDeps } from '../deps.ts'
import { knownNames } from '../known-names.ts'
import { wordsOf } from '../words.ts'
import { type AccountCall, pages } from './select.ts'

/** Undefined unless the source is one conversation. It holds only on this node. Error: `not-found`. */
export async function versionOfSource(deps: SharingDeps, call: AccountCall, source: ShareSource): Promise<string | undefined> {
  const [target, ...others] = new Set(source.items?.map((item) => item.slice(0, 26) as ConversationId))
  if (!target || others.length > 0) return undefined
  const { version } = await deps.conversationOf(call, target)
  const notes = await Array.fromAsync(pages((cursor) => deps.library['notes.list']({ target, cursor, limit: 200 }, call)))
  const hidden = [await wordsOf(deps, call.account), source.hidePersonal && (await knownNames(deps, call.account))]
  return scopedId(
    'source',
    `${version}`,
    deps.context.config.version,
    CREDENTIAL_RULES,
    JSON.stringify([hidden, notes.filter(({ edits }) => edits)]),
  )
}
