/**
 * Applies what another computer hid or left out of a share to the content that won the merge. It works on that content alone,
 * because the conversation may have grown. Nothing of the share is sent or served until then.
 */

import { isDeepStrictEqual } from 'node:util'
import { withAllowance } from '../../../base/allowance.ts'
import { type ShareSource, shareSource } from '../../../contract/api/social/shares.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { everything } from '../../../contract/owner-scope.ts'
import { isPartHeading } from '../../../contract/social/parts.ts'
import { checksFor } from '../content/check.ts'
import { type Composed, recompose } from '../content/compose.ts'
import { prepare } from '../content/prepare.ts'
import type { AccountCall } from '../content/select.ts'
import { compareUnits, revealedBy } from '../rules/compare-units.ts'
import { unitedSource } from '../rules/merge-choices.ts'
import { type Contents, commonContents } from '../rules/merge-contents.ts'
import type { Snapshot, StoredShare, Unapplied } from '../rules/share-record.ts'
import { typedChoices } from '../rules/titles-follow-text.ts'
import { markDue } from '../sending/publisher.ts'
import { shares, titleOf } from '../store/collections.ts'
import { needsPackage } from '../store/packages.ts'
import { noteLostText } from './lost-text.ts'
import { snapshotOf } from './save-share.ts'
import type { ApplyRestrictions, EditingServices } from './services.ts'

export function createApplyRestrictions(deps: EditingServices, signal: AbortSignal): ApplyRestrictions {
  const { records, problems } = deps.context
  /** By account and share: the code of the last failure. */
  const held = new Map<Did, Map<string, string>>()

  async function restricted(account: Did, share: StoredShare, snapshot: Snapshot, unapplied: readonly Unapplied[]) {
    const call: AccountCall = { account, caller: 'local', scope: everything, capabilities: ['read'], signal }
    const checks = await checksFor(deps, call)
    const contentsOf = async (one: Unapplied | Snapshot): Promise<Contents> =>
      needsPackage(one) ? await deps.openPackage(account, { id: share.id, author: account }, one.package) : { ...one, files: [] }
    const redacted = (contents: Contents, source: ShareSource): Promise<Composed> =>
      recompose(contents, { quote: contents.content.quote, ...checks }, source)
    const contentsIn = ({ content, bodies: files }: Composed): Contents => ({ content, files })

    let source = unapplied.reduce(unitedSource, typedChoices(snapshot))
    let contents = await contentsOf(snapshot)
    const count = contents.content.units.length
    const compared: Contents[] = []
    for (const version of unapplied) {
      const other = await contentsOf(version)
      const both = async () => [await redacted(contents, source), await redacted(other, source)] as const
      let [own, theirs] = await both()
      // A find that depends on its context, or on the name model, may not be found again.
      const revealed = revealedBy(compareUnits(theirs.content.units, own.content.units))
      if (revealed.length > 0) {
        source = { ...source, redact: [...new Set([...(source.redact ?? []), ...revealed])] }
        ;[own, theirs] = await both()
      }
      if (!version.selects) continue
      compared.push(contentsIn(own), contentsIn(theirs))
      contents = commonContents(contentsIn(own), contentsIn(theirs))
    }
    if (!shareSource.safeParse(source).success) throw new VivimError('too-large')
    const composed = await redacted(contents, source)
    const shared = composed.content.units.length
    // Clear the selection's hash, so that a later edit cannot reload the left-out units from the conversation.
    const selection = {
      ...snapshot.selection,
      ...(shared < count && { hash: '' }),
      ...(!composed.content.title && { title: undefined }),
    }
    const prepared = { ...composed, selection, omitted: 0, parts: { shared, total: shared } }

    /** Whether a version had text that is missing now, although neither computer left it out and the library still has it. */
    async function dropsText(): Promise<boolean> {
      const saidIn = ({ content }: Contents): number => content.units.filter((unit) => !isPartHeading(unit)).length
      const kept = contentsIn(composed)
      if (compared.every((one) => saidIn(one) === saidIn(kept))) return false
      const items = [...new Set([snapshot, ...unapplied].flatMap((one) => one.source.items ?? []))]
      const wanted = await prepare(deps, call, { ...source, items }, { ...snapshot, source }).catch(ignoreErrors())
      if (!wanted) return true
      const stillWanted = (one: Contents): number => saidIn(commonContents(one, contentsIn(wanted)))
      return compared.some((one) => stillWanted(one) > stillWanted(kept))
    }
    return { ...(await snapshotOf(deps, account, share, prepared, {})), hasLostText: await dropsText() }
  }

  async function apply(account: Did, id: string): Promise<void> {
    const share = await records(account).get(shares, id)
    if (!share?.snapshot || !share.unapplied) return
    const { snapshot, queries = [], hasLostText } = await restricted(account, share, share.snapshot, share.unapplied)
    const isStored = await records(account).update(async (batch) => {
      if (!isDeepStrictEqual(await batch.get(shares, id), share)) return false
      for (const query of queries) batch.execute(query)
      batch.put(shares, id, { ...share, snapshot, unapplied: undefined })
      if (!share.draft) markDue(deps, batch, id)
      return true
    })
    if (!isStored) await apply(account, id)
    else if (hasLostText) await noteLostText(deps, account, { ...share, snapshot }, 'merged')
  }

  problems.derive(async (account) => {
    const stored = await records(account).getMany(shares, [...(held.get(account)?.keys() ?? [])])
    return stored.flatMap((share) =>
      share?.unapplied ? { kind: 'share-held' as const, subject: titleOf(share) ?? share.id } : [],
    )
  })

  async function attempt(account: Did, id: string): Promise<void> {
    try {
      await withAllowance('protective', () => apply(account, id))
      held.get(account)?.delete(id)
    } catch (error) {
      if (!isVivimError(error)) throw error
      held.getOrInsertComputed(account, () => new Map()).set(id, error.code)
      problems.changed(account)
    }
  }

  return async (account, id) => {
    const awaiting = [...(held.get(account) ?? [])].flatMap(([share, code]) => (code === 'blob-awaited' ? share : []))
    for (const share of id ? [id] : awaiting) await attempt(account, share)
  }
}
