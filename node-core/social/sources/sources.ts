/** Lists the copies of conversations that are about to be deleted. See docs/reference/deleting.md. */

import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { Collection } from '../../base/records/index.ts'
import { closedCopies, copiesOf } from '../../base/sources/index.ts'
import type { Api } from '../../contract/api/index.ts'
import type { deleting, Remains } from '../../contract/api/library/deleting.ts'
import { type ConversationId, type Did, entityPattern } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { OwnerCall } from '../../library/capture/index.ts'
import { type Library, type ScopedAccount, type ScopedCall, scoped, sourceOf } from '../../library/conversations/index.ts'
import { closeSessionOfDeleted, copyPairs, type Groups, recordOriginals, sessionOfUpload } from '../../library/projects/index.ts'
import { savedCopies } from '../feed/index.ts'
import { messageRecords } from '../messages/index.ts'
import { type Sharing, shares, titleOf } from '../sharing/index.ts'
import { createTracing } from './trace.ts'

type Delete = Pick<Api, 'conversations.delete'>
interface SourcesDeps {
  library: Library
  groupsOf(account: number): Promise<Groups>
  ownerCall(account: Did): OwnerCall
  traceLinkCopies(account: Did): Promise<void>
  sharing: Pick<Sharing, 'keepSavedAudiences'>
  earlier: Handlers<Delete>
}

export function createSources(
  context: ContextWith<'clock' | 'records' | 'scheduler' | 'storage'>,
  deps: SourcesDeps,
): Feature<typeof deleting & Delete> {
  const { library, groupsOf, earlier } = deps
  const { accountOf, records } = context

  async function openCopiesOf<T>(call: ScopedCall, collection: Collection<T>, conversations: string[]): Promise<string[]> {
    const closed = await closedCopies(context, call, collection)
    return (await copiesOf(context, call.account, collection, conversations)).filter((key) => !closed.has(key))
  }

  /** Includes the copies of copies. */
  async function derivedFrom(
    account: ScopedAccount,
    conversations: readonly ConversationId[],
  ): Promise<Remains['conversations']> {
    const copies = Map.groupBy(copyPairs((await groupsOf(account.id)).input), ({ original }) => original)
    const seen = new Set<string>(conversations)
    const found: Remains['conversations'] = []
    for (const original of seen)
      for (const { copy } of copies.get(original) ?? []) {
        const shown = await library.at(account, copy)
        if (!shown || seen.has(shown.id)) continue
        seen.add(shown.id)
        found.push({ id: shown.id, title: shown.head.title })
      }
    return found
  }

  return {
    tasks: [createTracing(context, deps)],
    handlers: {
      async 'conversations.remains'({ conversations }, call) {
        const { account } = call
        const stored = await records(account).getMany(shares, await openCopiesOf(call, shares, conversations))
        const listed = (isDraft: boolean): Remains['shares'] =>
          stored.flatMap((share) =>
            share?.snapshot && share.draft === isDraft ? { id: share.id, title: titleOf(share) ?? null } : [],
          )
        return {
          shares: listed(false),
          drafts: listed(true),
          conversations: await derivedFrom(scoped(accountOf, call), conversations),
          messages: (await openCopiesOf(call, messageRecords, conversations)).length,
        }
      },
      async 'conversations.delete'(input, call) {
        // Only a session knows which snippets it saved, so that must be recorded before the session is erased.
        const { head, row } = await library.find(scoped(accountOf, call), input.conversation)
        const saved = head.registers.origins?.[0]?.saved?.filter((id) => entityPattern.test(id)) ?? []
        const session = sessionOfUpload(call.account, sourceOf(row), head.key)
        if (saved.length > 0 || session)
          await withAllowance('protective', () =>
            records(call.account).update(async (batch) => {
              for (const snippet of saved) await recordOriginals(batch, snippet, [input.conversation])
              if (session) await closeSessionOfDeleted(batch, session, input.conversation)
            }),
          )
        const copies = await savedCopies(records(call.account))
        const isCopy = Boolean(head.registers.origins?.[0]?.originals?.length)
        if (copies.some(({ conversation }) => isCopy || conversation === input.conversation))
          await deps.sharing.keepSavedAudiences(call, input.conversation)
        return await earlier['conversations.delete'](input, call)
      },
    },
  }
}
