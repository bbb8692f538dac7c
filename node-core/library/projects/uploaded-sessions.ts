/**
 * Each token's upload of a session has an id of its own, and names the session's ordinary id as its original. The user's decisions
 * about an upload are also written under that ordinary id, so they hold however the session arrives again. Nothing that a token
 * sends is such a decision.
 */
import type { RecordBatch, RecordReader } from '../../base/records/index.ts'
import { copyOriginals, recordOriginals } from './copies.ts'
import type { Groups } from './group.ts'
import type { GroupInput } from './group-types.ts'
import { type Choice, conversationChoices } from './records.ts'

/** By the ordinary id of a session, which need not be in the library. */
export type SessionChoices = [session: string, choice: Choice][]

/** The ordinary ids of the uploads that the user made private, or moved into a private project. By the upload's local id. */
function privateSessions(groups: Groups): Map<number, string> {
  const found = new Map<number, string>()
  for (const [local, { upload }] of groups.input.links)
    if (upload && groups.private.has(local) && !groups.of(local).privateBy) found.set(local, upload.session)
  return found
}

const closed = (choice: Choice | undefined): Choice => (choice?.private ? choice : { ...choice, private: true, byUpload: true })

/**
 * What a change of uploads means for their sessions. `named` are the conversations that the change is about. A session is opened
 * only if an upload had closed it, and no other upload of it is still private.
 */
export async function sessionChoices(
  records: RecordReader,
  before: Groups,
  after: Groups,
  named: ReadonlySet<number>,
): Promise<SessionChoices> {
  const [was, is] = [privateSessions(before), privateSessions(after)]
  const stillPrivate = new Set(is.values())
  const changed = new Map<string, Choice>()
  for (const [local, { upload }] of after.input.links) {
    if (!upload || (was.has(local) === is.has(local) && !named.has(local))) continue
    const at = after.input.locals.get(upload.session)
    const choice = at === undefined ? await records.get(conversationChoices, upload.session) : after.input.choices.get(at)
    const isLifted = was.has(local) || after.input.choices.get(local)?.private === false
    if (is.has(local)) changed.set(upload.session, closed(choice))
    else if (isLifted && choice?.byUpload && !stillPrivate.has(upload.session))
      changed.set(upload.session, { ...choice, private: undefined, byUpload: undefined })
  }
  return [...changed]
}

export function withSessionChoices(input: GroupInput, sessions: SessionChoices): GroupInput {
  const [choices, absentPrivate] = [new Map(input.choices), new Set(input.absentPrivate)]
  for (const [id, choice] of sessions) {
    const local = input.locals.get(id)
    if (local !== undefined) choices.set(local, choice)
    else if (choice.private) absentPrivate.add(id)
    else absentPrivate.delete(id)
  }
  return { ...input, choices, absentPrivate }
}

/** The sessions of private uploads that have no rule, because release 0.10.0 or a merge made the upload private. */
export function sessionsWithoutRule(groups: Groups): string[] {
  const { locals, choices, absentPrivate } = groups.input
  const hasRule = (id: string): boolean => absentPrivate.has(id) || choices.get(locals.get(id) ?? -1)?.private !== undefined
  return [...new Set(privateSessions(groups).values())].filter((id) => !hasRule(id))
}

export async function closeSessions(batch: RecordBatch, sessions: readonly string[]): Promise<void> {
  for (const id of sessions) batch.put(conversationChoices, id, closed(await batch.get(conversationChoices, id)))
}

/**
 * Closes the session of a deleted upload until the user has answered a question, like any copy whose original is gone. It must
 * not be deleted too, because a token could then plant junk under a real session's key.
 */
export async function closeSessionOfDeleted(batch: RecordBatch, session: string, upload: string): Promise<void> {
  // Naming a private upload would make the session private with no way to lift that, so an empty list is preferred.
  await recordOriginals(batch, session, (await batch.get(copyOriginals, session))?.length ? [upload] : [])
}
