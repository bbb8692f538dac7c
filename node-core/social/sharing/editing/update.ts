/** Brings a share up to date with its conversations. The whole text is checked again, because a secret can recur. */

import { whyUnread } from '../../../contract/api/models.ts'
import type { MarkedText, Redaction } from '../../../contract/api/social/share-preview.ts'
import {
  PART_KNOWN,
  type PauseReason,
  type UpdateChoices,
  type UpdatePreview,
} from '../../../contract/api/social/share-updates.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { isPartHeading } from '../../../contract/social/parts.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { countMessages, countTurns } from '../../../contract/social/turns.ts'
import { fullLists } from '../../../library/redaction/index.ts'
import { fingerprintOf, type Prepared, prepare, requireOpenSources, wholeOf } from '../content/prepare.ts'
import type { AccountCall } from '../content/select.ts'
import { planUpdate } from '../content/select-update.ts'
import { versionOfSource } from '../content/source-version.ts'
import { STAND_IN } from '../rules/compare-units.ts'
import { differenceOf, type Edits, revealedByUpdate } from '../rules/corrections.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { type Version, withRevealed } from '../rules/still-hidden.ts'
import { conversationOf } from '../store/collections.ts'
import { needsPackage } from '../store/packages.ts'
import { saveShare, snapshotOf } from './save-share.ts'
import type { EditingServices } from './services.ts'

/** Recipients of a growing private post hold its package, so each update repeats only this much of its start. */
const GROWING_EXCERPT_BYTES = 1500

export interface Update {
  preview: Omit<UpdatePreview, 'stakeholders'>
  isEmpty: boolean
  /** Stores the updated share. The publisher sends it. */
  save(): Promise<void>
}

/** Error: `conflict` for a share that cannot be updated. */
export function updatable({ snapshot, draft }: StoredShare): Snapshot {
  if (!snapshot) throw new VivimError('conflict', 'The share was revoked.')
  if (draft) throw new VivimError('conflict', 'The share is a draft. Send it first.')
  if (!snapshot.source.items?.length)
    throw new VivimError('conflict', 'The share is not made from conversations. Edit it instead.')
  return snapshot
}

/** Whether `text` contains anything that `shared` does not, apart from stand-ins. */
const revealsMore = (text = '', shared = ''): boolean => text.split(STAND_IN).some((part) => !shared.includes(part))

/** The marks of the added units and their files, with the places that they have in an update's preview. */
function markedIn({ content, marked = [] }: Pick<UpdatePreview, 'content' | 'marked'>, added: readonly PostUnit[]): MarkedText[] {
  const positions = new Map(added.map((unit, index) => [unit, index]))
  return marked.flatMap((one) => {
    const [list, index, key] = one.place.split('.')
    if (list === 'attachments') return added.some(({ attachment }) => attachment === Number(index)) ? one : []
    const unit = list === 'units' ? content.units[Number(index)] : undefined
    return unit && positions.has(unit) ? { ...one, place: `units.${positions.get(unit)}.${key}` } : []
  })
}

/** Whether the request only compares, by the rules alone. */
export const isPlainComparison = ({ nameModel, ...others }: UpdateChoices): boolean =>
  nameModel === 'skip' && Object.values(others).every((value) => value === undefined)

const reasonsIn = (needsReview: Partial<Record<PauseReason, boolean>>): PauseReason[] =>
  (Object.keys(needsReview) as PauseReason[]).filter((reason) => needsReview[reason])

/** These hold for every update of the share. */
const standingReasons = ({ stakeholders, policy }: StoredShare) => ({
  consent: stakeholders.length > 0,
  audience: policy.public || policy.link,
})

/** The empty preview, if nothing has changed since the share was made or last compared. */
export async function previewIfUnchanged(
  deps: EditingServices,
  call: AccountCall,
  share: StoredShare,
): Promise<Update['preview'] | undefined> {
  const { source, digest, content } = updatable(share)
  await requireOpenSources(deps, call.account, share)
  const totals = await deps.unchanged.totals(call.account, share.id, {
    digest,
    version: await versionOfSource(deps, call, source),
  })
  if (!totals) return undefined
  return {
    ...totals,
    content: { units: [], attachments: content.attachments, model: content.model },
    redactions: [],
    uncertain: [],
    otherWords: [],
    marked: [],
    files: [],
    removed: [],
    turns: 0,
    messages: 0,
    removedTurns: 0,
    corrections: [],
    reasons: reasonsIn(standingReasons(share)),
  }
}

/** Errors: `conflict`, `not-found` if a conversation is gone, `private-conversation` and `too-large`. */
export async function prepareUpdate(
  deps: EditingServices,
  call: AccountCall,
  share: StoredShare,
  choices: UpdateChoices = {},
): Promise<Update> {
  const { account } = call
  const { id, policy } = share
  const old = updatable(share)
  await requireOpenSources(deps, account, share)
  const { source, selection, until } = await planUpdate(deps.library, call, old, choices)
  const stored =
    old.content.attachments.length > 0
      ? await deps.openPackage(account, { id, author: account }, old.package)
      : { ...(await wholeOf(deps, account, id, old)), files: [] }
  const before = stored.content
  const prepareNow = (): Promise<Prepared> =>
    prepare(
      deps,
      call,
      { ...source, nameModel: choices.nameModel },
      { ...old, source, selection },
      { keepsTitle: true, until, previous: before },
    ).catch((error: unknown) => {
      if (!isVivimError(error, 'too-large')) throw error
      throw new VivimError('too-large', `${error.detail ?? ''} The share is full, and stays as it is.`.trim(), { cause: error })
    })
  let prepared = await prepareNow()
  // A word stays hidden although the turn that gave it away is gone, unless the user has chosen to show it.
  const shown = [...prepared.redactions, ...prepared.uncertain]
    .filter((find) => choices.keep?.includes(find.id))
    .flatMap(({ text, forms = [] }) => [text, ...forms])
  const sides = ({ content, bodies, unitIds = [], originals = new Map() }: typeof prepared): [Version, Version, Edits] => [
    stored,
    { content, files: bodies },
    { unitIds, originals, earlier: old.selection.edited },
  ]
  const revealed = revealedByUpdate(...sides(prepared)).filter((text) => !shown.includes(text))
  if (revealed.length > 0) {
    source.redact = withRevealed(source, revealed)
    prepared = await prepareNow()
  }
  const { added, removed, isExtension, corrections } = differenceOf(...sides(prepared))
  const corrected = new Set(corrections.map(({ after }) => after))
  const news = added.filter((unit) => !corrected.has(unit))
  if (choices.add && news.every(isPartHeading)) throw new VivimError('bad-request', PART_KNOWN)
  const known = new Set(old.finds)
  const fresh = (finds: Redaction[]): Redaction[] => finds.filter((find) => !known.has(fingerprintOf(find)))
  const [redactions, uncertain] = [fresh(prepared.redactions), fresh(prepared.uncertain)]
  const files = prepared.files.filter((file) => added.some(({ attachment }) => attachment === (file.attachment ?? -1)))
  const isFull = fullLists(prepared)
  const hasNewVersion = added.some(
    ({ kind, name }) => kind === 'artifact' && before.units.some((unit) => unit.kind === kind && unit.name === name),
  )
  const title = { before: before.title ?? '', after: prepared.content.title ?? '' }
  const isRetitled =
    revealsMore(title.after, title.before) || (prepared.selection.title !== old.selection.title && title.after !== title.before)
  const needsReview: Record<PauseReason, boolean> = {
    // A list that reached its size limit may omit a new find, so it counts as having one.
    redaction: redactions.length > 0 || isFull.redactions,
    uncertain: uncertain.length > 0 || isFull.uncertain || whyUnread(prepared.nameModel) !== undefined,
    file: files.length > 0,
    changed: !isExtension || hasNewVersion || isRetitled,
    ...standingReasons(share),
    'not-understood': (prepared.selection.notUnderstood ?? 0) > (old.selection.notUnderstood ?? 0),
  }
  const { digest, omitted, parts, content, nameModel, otherLanguage, moreWords } = prepared
  // A word that is no longer hidden also appears in the comment and the warning, so preview them too.
  const changedTexts = Object.fromEntries(
    (['comment', 'warning'] as const).flatMap((key) => (revealsMore(content[key], before[key]) ? [[key, content[key]]] : [])),
  )
  const addedText = [...added, ...files]
    .map(({ text }) => text)
    .join('\n')
    .normalize()
    .toLowerCase()
  const isInUpdate = ({ id, text, applied }: (typeof prepared.otherWords)[number]): boolean =>
    applied ? !!choices.accept?.includes(id) : addedText.includes(text.normalize().toLowerCase())
  // Saving also notes that the user has seen what was not understood.
  const isEmpty = added.length + removed.length === 0 && !isRetitled && !needsReview['not-understood']
  if (isEmpty && isPlainComparison(choices)) await deps.unchanged.note(account, id, prepared)
  return {
    preview: {
      content: { ...changedTexts, units: added, attachments: content.attachments, model: content.model },
      digest,
      omitted,
      parts,
      redactions,
      uncertain,
      otherWords: prepared.otherWords.filter(isInUpdate),
      documents: prepared.documents?.filter(isInUpdate),
      marked: markedIn(prepared, added),
      moreWords,
      otherLanguage,
      nameModel,
      files,
      sources: prepared.sources,
      versions: prepared.versions,
      notUnderstood: needsReview['not-understood'] ? prepared.notUnderstood : undefined,
      removed,
      ...(isRetitled && { title }),
      turns: countTurns(news),
      messages: countMessages(news),
      removedTurns: countTurns(removed.filter((unit) => !isPartHeading(unit))),
      corrections: corrections.map((one) => ({
        unit: one.unit,
        removed: removed.indexOf(one.before),
        added: added.indexOf(one.after),
      })),
      reasons: reasonsIn(needsReview),
    },
    isEmpty,
    async save() {
      const isGrowing = !policy.public && !until && conversationOf(old) !== undefined
      const taken = await snapshotOf(deps, account, share, prepared, {}, isGrowing ? GROWING_EXCERPT_BYTES : undefined)
      const { snapshot } = taken
      if (isExtension && !isRetitled && digest !== old.digest) {
        const hasBase = needsPackage(old) && needsPackage(snapshot) && policy.maxViews === null
        const addition = hasBase ? await deps.additions.make(account, id, old.package, snapshot.package) : undefined
        snapshot.extends = { base: old.package.blob, addition }
      }
      await saveShare(deps, call, { draft: false }, share, taken)
    },
  }
}
