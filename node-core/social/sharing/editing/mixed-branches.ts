/**
 * Releases up to 0.7.0 applied Claude's edits in the file's order, so a shared document can hold text from an abandoned branch.
 * A sent share never changes by itself, so the list of problems names it until its author updates or revokes it.
 */

import { copiesIn } from '../../../base/sources/index.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { ConversationId, Did } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import { everything } from '../../../contract/owner-scope.ts'
import { type AccountCall, pages } from '../content/select.ts'
import { shares } from '../store/collections.ts'
import type { EditingServices } from './services.ts'

/** Texts are compared in pieces of this length. An edit's pieces include the words around it, and survive redactions nearby. */
const PIECE = 12
const MAX_BRANCHES = 50

const linesOf = (texts: readonly string[]): Set<string> => new Set(texts.flatMap((text) => text.split('\n')))

function piecesOf(lines: Iterable<string>): Set<string> {
  const pieces = new Set<string>()
  for (const line of lines) for (let at = 0; at === 0 || at + PIECE <= line.length; at++) pieces.add(line.slice(at, at + PIECE))
  return pieces
}

/** Whether no single branch accounts for the shared documents. `branches`: the texts of each one's versions. */
function mixesBranches(shared: readonly string[], branches: readonly (readonly string[])[]): boolean {
  const [sharedLines, lines] = [linesOf(shared), branches.map(linesOf)]
  const everywhere = piecesOf(linesOf(branches.flat()))
  return (
    lines.length > 1 &&
    lines.every((own) => {
      const unexplained = sharedLines.difference(own)
      return unexplained.size > 0 && !piecesOf(unexplained).difference(piecesOf(own)).isDisjointFrom(everywhere)
    })
  )
}

/** The documents on each branch of a conversation. */
async function branchesOf(
  { library }: Pick<EditingServices, 'library'>,
  call: AccountCall,
  conversation: ConversationId,
): Promise<string[][]> {
  const { leaves } = decoded(await library['conversations.get']({ conversation }, call))
  const branches: string[][] = []
  for (const { message: leaf } of leaves.slice(0, MAX_BRANCHES)) {
    const texts: string[] = []
    for await (const { kind, text } of pages((cursor) =>
      library['conversations.units']({ conversation, leaf, cursor, limit: 200 }, call),
    ))
      if (kind === 'artifact') texts.push(text)
    branches.push(texts)
  }
  return branches
}

export function listMixedShares(
  deps: Pick<EditingServices, 'context' | 'library' | 'openPackage' | 'repairSessions'>,
  signal: AbortSignal,
): void {
  /** By the version of a share's record: its title if it is mixed. */
  const checked = new WeakMap<object, Map<string, string | undefined>>()

  async function titleIfMixed(account: Did, id: string, conversations: readonly string[]): Promise<string | undefined> {
    const call: AccountCall = { account, caller: 'local', scope: everything, capabilities: ['read'], signal }
    const { snapshot, draft } = (await deps.context.records(account).get(shares, id)) ?? {}
    if (!snapshot || draft) return undefined
    if (!snapshot.truncated && !snapshot.content.units.some(({ kind }) => kind === 'artifact')) return undefined
    for (const conversation of conversations as ConversationId[]) {
      const found = await deps.library['conversations.get']({ conversation }, call).catch(ignoreErrors('not-found'))
      if (!found || decoded(found).source !== 'claude' || decoded(found).leaves.length < 2) continue
      await deps.repairSessions(account, [conversation])
      const { content } = snapshot.truncated
        ? await deps.openPackage(account, { id, author: account }, snapshot.package)
        : snapshot
      const shared = content.units.flatMap(({ kind, text }) => (kind === 'artifact' ? text : []))
      if (shared.length === 0) return undefined
      if (mixesBranches(shared, await branchesOf(deps, call, conversation))) return content.title ?? id
    }
    return undefined
  }

  deps.context.problems.derive(async (account) => {
    const records = deps.context.records(account)
    const [before, now] = [checked.get(records), new Map<string, string | undefined>()]
    for (const { version, key: id, sources: conversations = [] } of await copiesIn(deps.context, account, shares)) {
      if (before?.has(version)) now.set(version, before.get(version))
      else if (conversations.length > 0)
        now.set(version, await titleIfMixed(account, id, conversations).catch(ignoreErrors('not-found')))
    }
    checked.set(records, now)
    return [...new Set(now.values())].flatMap((subject) => (subject ? { kind: 'share-other-branch' as const, subject } : []))
  })
}
