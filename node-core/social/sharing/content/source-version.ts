/** One value for everything outside a share that its content is made from. Reading it loads no message. */
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { CREDENTIAL_RULES } from '../../../text/found-credentials.ts'
import { wordsOf } from '../store/hidden-words.ts'
import { knownNames } from './known-names.ts'
import { type AccountCall, conversationOf, pages } from './select.ts'
import type { ContentServices } from './services.ts'

/** Changes with a conversation's messages and with the user's edits of them. It holds only on this node. Error: `not-found`. */
export async function versionOfText(
  deps: Pick<ContentServices, 'conversationOf' | 'library'>,
  call: AccountCall,
  target: ConversationId,
): Promise<string> {
  const { version } = await deps.conversationOf(call, target)
  const notes = await Array.fromAsync(pages((cursor) => deps.library['notes.list']({ target, cursor, limit: 200 }, call)))
  return scopedId('text', `${version}`, JSON.stringify(notes.filter(({ edits }) => edits)))
}

/** Undefined for a source without conversations. Error: `not-found`. */
export async function versionOfSource(
  deps: ContentServices,
  call: AccountCall,
  source: ShareSource,
): Promise<string | undefined> {
  const versions: string[] = []
  for (const target of new Set(source.items?.map(conversationOf))) versions.push(await versionOfText(deps, call, target))
  if (versions.length === 0) return undefined
  const hidden = [await wordsOf(deps, call.account), source.hidePersonal && (await knownNames(deps, call.account))]
  return scopedId('source', deps.context.config.version, CREDENTIAL_RULES, JSON.stringify([hidden, versions]))
}
