/** Makes private what was private in the account that wrote a VIVIM export, and the memories that start private. */
import { createRecords, type Records } from '../../../base/records/index.ts'
import type { Writer } from '../../../base/writer.ts'
import { type Conversation, documentKindOf } from '../../../contract/content.ts'
import { toBase32 } from '../../../contract/ids.ts'
import { startsPrivate } from '../../../contract/library/memory.ts'
import type { PersonalRecord } from '../../../ports/intake.ts'
import { conversationIdFor } from '../../conversations/index.ts'
import { applyPrivacy, closeMemories } from '../../projects/index.ts'
import type { AnnotationDeps } from './annotations.ts'

type Deps = AnnotationDeps & { writer: Pick<Writer, 'append'> }

const recordsOf = ({ account, reader, keys, writer }: Deps): Records =>
  createRecords({ reader, account: account.id, keys: () => keys, append: (...args) => writer.append(...args) })

export async function restorePrivacy(deps: Deps, { privacy }: PersonalRecord): Promise<void> {
  if (privacy) await recordsOf(deps).update((batch) => applyPrivacy(batch, deps.account.did, privacy))
}

/** Call this before the conversation is stored, so that no computer has the memory without its Private record. */
export async function closeIfMemory(deps: Deps, conversation: Conversation): Promise<void> {
  const { source, key, project } = conversation
  if (!startsPrivate({ key, kind: documentKindOf(conversation), hasProject: project !== undefined })) return
  const id = toBase32(conversationIdFor(deps.account.did, source, key))
  await recordsOf(deps).update((batch) => closeMemories(batch, [id]))
}
