/** Snippets: conversations that the user or an assistant writes directly. */

import { MAX_SNIPPET_LENGTH, type snippets } from '../../contract/api/library/snippets.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { type ConversationId, type Did, entityPattern, toBase32 } from '../../contract/ids.ts'
import { snippet, snippetPart } from '../../contract/library/snippet.ts'
import type { Call, Handlers, Input } from '../../contract/method.ts'
import { asOwner } from '../../contract/owner-scope.ts'
import type { Change } from '../../log/append.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import { tagsOf } from './facets/tag-reads.ts'
import { conversationIdFor } from './ids.ts'
import type { AccountRef, Library } from './reading/read.ts'
import { type ScopedAccount, scoped } from './reading/scoped.ts'
import { summaryOf } from './reading/views.ts'
import { retoldPart } from './retold.ts'

type SnippetMethod = (typeof snippets)[keyof typeof snippets]

export interface SnippetHandlerDeps {
  library: Library
  accountOf(did: Did): AccountRef
  append(account: number, changes: readonly Change[]): Promise<unknown>
  clock: Clock
  random: RandomBytes
}

/** The synthetic import id in a snippet's event. Undefined for other conversations. */
export function ownImport(source: string, key: string): string | undefined {
  const id = key.slice(snippet.beginning.length)
  return source === snippet.source && key.startsWith(snippet.beginning) && entityPattern.test(id) ? id : undefined
}

export function snippetHandlers(parts: SnippetHandlerDeps): Handlers<typeof snippets> {
  const { library, accountOf, append, clock, random } = parts
  const summary = async (account: ScopedAccount, id: ConversationId) => {
    const shown = await library.find(account, id)
    const grouping = await library.grouping(account.id)
    return { ...summaryOf(shown, await tagsOf(library, account, shown.row.id)), ...grouping.of(shown.row.id) }
  }
  async function save({ tags, key: given, ...written }: Input<SnippetMethod>, call: Call<SnippetMethod>) {
    // A folder is looked up on the disk, and the answer would tell whether it is private.
    if (written.folder !== undefined && call.caller !== 'local')
      throw new VivimError('forbidden', 'Only a command on the node’s computer can give a folder.')
    const account = scoped(accountOf, call)
    const own = given ?? toBase32(random(16))
    const name = conversationIdFor(account.did, snippet.source, `${snippet.beginning}${own}`)
    const id = toBase32(name) as ConversationId
    // Idempotent: a retry returns the existing snippet.
    if ((await library.existing(asOwner(account), [id])).size > 0) return await summary(account, id)
    const target = { conversation: name }
    const part =
      'messages' in written ? retoldPart(name, own, written, clock.now()) : snippetPart(name, own, written, clock.now())
    await append(account.id, [
      { type: 'library.conversations-imported', parts: [part] },
      ...tags.map((tag) => ({ type: 'library.tagged' as const, parts: [{ target, tag: tag.toWellFormed(), on: true }] })),
    ])
    try {
      // The answer holds what the caller gave, even if the snippet is outside its scope.
      return await summary(asOwner(account), id)
    } catch (error) {
      // The snippet with this key was deleted.
      if (isVivimError(error, 'not-found')) throw new VivimError('conflict', 'That snippet was deleted.')
      throw error
    }
  }
  return {
    'library.capture': save,
    async 'library.save-retold'(input, call) {
      if (input.messages.reduce((sum, { text }) => sum + text.length, 0) > MAX_SNIPPET_LENGTH)
        throw new VivimError('too-large', `A saved chat can have ${MAX_SNIPPET_LENGTH} characters. Save it in several parts.`)
      return await save(input, call)
    },
  }
}
