/** Finds the conversations in a share that their importer did not understand whole. */
import type { SharePreview } from '../../../contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { agentNameOf, doubtsIn, notUnderstood, sumDoubts } from '../../../contract/library/not-understood.ts'
import { decoded } from '../../../contract/method.ts'
import type { AccountCall, LibraryReads } from './select.ts'

/** One entry for each program, or undefined if everything was understood. */
export async function notUnderstoodIn(
  library: Pick<LibraryReads, 'conversations.get'>,
  call: AccountCall,
  { items = [] }: ShareSource,
): Promise<SharePreview['notUnderstood']> {
  const programs = new Map<string, NonNullable<SharePreview['notUnderstood']>[number]>()
  for (const conversation of new Set(items.map((id) => id.slice(0, 26) as ConversationId))) {
    try {
      const { source, extra } = decoded(await library['conversations.get']({ conversation }, call))
      const [program, found] = [agentNameOf(source) ?? source, notUnderstood.safeParse(extra?.['notUnderstood']).data]
      if (!found) continue
      const known = programs.get(program)
      programs.set(program, {
        program,
        ...sumDoubts(known, found),
        records: found.records + (known?.records ?? 0),
        missingHistory: found.missingHistory || Boolean(known?.missingHistory),
        newerTables: found.newerTables || Boolean(known?.newerTables),
      })
    } catch (error) {
      // A share outlives its conversation.
      if (!isVivimError(error, 'not-found')) throw error
    }
  }
  return programs.size > 0 ? [...programs.values()] : undefined
}

export const countNotUnderstood = (programs: SharePreview['notUnderstood'] = []): number =>
  programs.reduce((sum, one) => sum + one.records + Number(one.missingHistory) + Number(one.newerTables), 0) +
  programs.flatMap(doubtsIn).reduce((sum, { params }) => sum + params.count, 0)
