/**
 * Importing a file again, or a new release, can show that a part of it was not said by the person or the model. A share keeps the text that it was
 * made with, so the import's report names those that hold such a part.
 */

import { copiesIn, copiesOf } from '../../../base/sources/index.ts'
import type { FindOutdatedShares } from '../../../contract/api/library/imports.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { ImportId } from '../../../contract/ids.ts'
import { withoutCitationMarkers } from '../../../contract/library/inline-markers.ts'
import { anyStandIn } from '../../../contract/social/stand-ins.ts'
import { importedAmong, scoped } from '../../../library/conversations/index.ts'
import { stripEmbeddedImages } from '../../../library/redaction/index.ts'
import { asShown } from '../content/as-shown.ts'
import { type AccountCall, selectUnits } from '../content/select.ts'
import type { Snapshot } from '../rules/share-record.ts'
import { shares } from '../store/collections.ts'
import type { EditingServices } from './services.ts'

const linesOf = (text: string): string[] => text.split('\n').map((line) => line.trim())

/** Whether the share has a file, or a line of a prompt or an answer, that the same choices no longer select. A stand-in matches any text. */
async function holdsMore(
  deps: Pick<EditingServices, 'library' | 'repairSessions'>,
  call: AccountCall,
  snapshot: Snapshot,
  { units }: Snapshot['content'],
): Promise<boolean> {
  const { source, selection } = snapshot
  await deps.repairSessions(call.account, source.items)
  const { shared, steps } = await selectUnits(deps.library, call, source, selection.pastEnd ? selection.end : undefined)
  const files = units.filter(({ attachment }) => attachment !== undefined)
  if (files.length > shared.flat().filter(({ file }) => file).length) return true
  const all = [...shared, ...steps].flat()
  const selected = new Set(
    (selection.asShown ? (await asShown(deps.library, call, all)).units : all).flatMap(({ text }) =>
      linesOf(stripEmbeddedImages(withoutCitationMarkers(text))),
    ),
  )
  // A stand-in can replace several lines, such as an address, so its line is compared with the whole text.
  const whole = [...selected].join('\n')
  const isInSource = (line: string): boolean => line.split(anyStandIn).every((piece) => whole.includes(piece.trim()))
  const isSelected = (line: string): boolean => selected.has(line) || (anyStandIn.test(line) && isInSource(line))
  return units
    .filter(({ kind }) => kind === 'prose' || kind === 'code')
    .flatMap(({ text }) => linesOf(text))
    .some((line) => /\p{L}/u.test(line) && !isSelected(line))
}

export async function outdatedShares(
  deps: Pick<EditingServices, 'context' | 'library' | 'openPackage' | 'repairSessions'>,
  call: AccountCall,
  run: ImportId,
): ReturnType<FindOutdatedShares> {
  const { account } = call
  const records = deps.context.records(account)
  const shared = (await copiesIn(deps.context, account, shares)).flatMap(({ sources }) => sources ?? [])
  const conversations = await importedAmong(deps.context, scoped(deps.context.accountOf, call), run, shared)
  const found: Awaited<ReturnType<FindOutdatedShares>> = []
  for (const key of await copiesOf(deps.context, account, shares, conversations)) {
    const { id, snapshot, draft } = (await records.get(shares, key)) ?? {}
    if (!id || !snapshot || draft) continue
    try {
      const { content } = snapshot.truncated
        ? await deps.openPackage(account, { id, author: account }, snapshot.package)
        : snapshot
      if (await holdsMore(deps, call, snapshot, content)) found.push({ id, title: content.title })
    } catch (error) {
      if (!isVivimError(error, 'not-found', 'too-large', 'private-conversation')) throw error
      // A picked unit is gone if its message was repaired.
      if (error.code === 'not-found') found.push({ id, title: snapshot.content.title })
    }
  }
  return found
}
