/** Lists the copies of conversations that are about to be deleted. See docs/reference/deleting.md. */

import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { Collection } from '../../base/records/index.ts'
import { closedCopies, copiesOf } from '../../base/sources/index.ts'
import type { Api } from '../../contract/api/index.ts'
import type { deleting, Remains } from '../../contract/api/library/deleting.ts'
import { type ConversationId, type Did, entityPattern } from '../../contract/ids.ts'
import type { Call, Handlers } from '../../contract/method.ts'
import type { OwnerCall } from '../../library/capture/index.ts'
import {
  type Library,
  type ScopedAccount,
  type ScopedCall,
  scoped,
  shownAmong,
  sourceOf,
  type VisibleConversation,
} from '../../library/conversations/index.ts'
import { closeSessionOfDeleted, copyPairs, type Groups, recordOriginals, sessionOfUpload } from '../../library/projects/index.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { savedCopies } from '../feed/index.ts'
import { messageRecords } from '../messages/index.ts'
import { type Sharing, shares, titleOf } from '../sharing/index.ts'
import { createTracing } from './trace.ts'

type Delete = Pick<Api, 'conversations.delete' | 'conversations.delete-many'>
interface SourcesDeps {
  library: Library
  groupsOf(account: number): Promise<Groups>
  ownerCall(account: Did): OwnerCall
  traceLinkCopies(account: Did): Promise<void>
  sharing: Pick<Sharing, 'keepSavedAudiences'>
  earlier: Handlers<Delete>
}

const ROWS_PER_STEP = 250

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

  /** Only the conversation knows which snippets it saved, which session it is and whose text it copies. Deleting erases that. */
  async function recordBeforeDeleting(call: Call<Delete[keyof Delete]>, { id, head, row }: VisibleConversation): Promise<void> {
    const saved = head.registers.origins?.[0]?.saved?.filter((snippet) => entityPattern.test(snippet)) ?? []
    const session = sessionOfUpload(call.account, sourceOf(row), head.key)
    if (saved.length > 0 || session)
      await withAllowance('protective', () =>
        records(call.account).update(async (batch) => {
          for (const snippet of saved) await recordOriginals(batch, snippet, [id])
          if (session) await closeSessionOfDeleted(batch, session, id)
        }),
      )
    const copies = await savedCopies(records(call.account))
    const isCopy = Boolean(head.registers.origins?.[0]?.originals?.length)
    if (copies.some(({ conversation }) => isCopy || conversation === id)) await deps.sharing.keepSavedAudiences(call, id)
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
        await recordBeforeDeleting(call, await library.find(scoped(accountOf, call), input.conversation))
        return await earlier['conversations.delete'](input, call)
      },
      async 'conversations.delete-many'(input, call) {
        const account = scoped(accountOf, call)
        await mapInSteps(input.conversations, ROWS_PER_STEP, async (some) => {
          for (const shown of await shownAmong(library, account, some)) await recordBeforeDeleting(call, shown)
          return []
        })
        return await earlier['conversations.delete-many'](input, call)
      },
    },
  }
}
