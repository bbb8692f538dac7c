/** Builds the content of a new share or of an edit, without storing it. */

import { isDeepStrictEqual } from 'node:util'
import type { Redaction, SharePreview } from '../../../contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did, MessageId } from '../../../contract/ids.ts'
import { closedPosts } from '../../../contract/scope.ts'
import { chosenRange, highlightIn } from '../../../contract/social/highlight.ts'
import { isPartHeading } from '../../../contract/social/parts.ts'
import type { PostContent } from '../../../contract/social/post.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { quotedText } from '../rules/excerpt.ts'
import { chooseHighlight } from '../rules/highlight.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { revealedBetween, withRevealed } from '../rules/still-hidden.ts'
import { followText, typedChoices } from '../rules/titles-follow-text.ts'
import { closedSourcesOf } from '../store/check-before-leaving.ts'
import { shares } from '../store/collections.ts'
import { hidesPersonal } from '../store/hidden-words.ts'
import { readBlob } from '../store/packages.ts'
import { asShown } from './as-shown.ts'
import { checksFor } from './check.ts'
import { type Composed, compose, recompose } from './compose.ts'
import { creditedPost } from './credit.ts'
import { chooseVersions } from './document-versions.ts'
import { countNotUnderstood, notUnderstoodIn } from './not-understood.ts'
import { ownTitle } from './own-words.ts'
import { type AccountCall, conversationOf, type Selection, selectUnits, type Unit } from './select.ts'
import type { ContentServices } from './services.ts'
import { versionOfSource } from './source-version.ts'
import { summaryUnits } from './summary.ts'
import { restOf } from './surroundings.ts'
import { unsplitTexts } from './unsplit.ts'

/** The fields to store. How long to wait for the name model is a choice for one request, and passages are stored in the content. */
const definedFields = ({
  nameModel: _wait,
  highlight: _text,
  highlightUnit: _unit,
  cardUnit: _card,
  quotePassage: _passage,
  ...source
}: ShareSource): ShareSource => Object.fromEntries(Object.entries(source).filter(([, value]) => value !== undefined))

export const changesContent = (given: ShareSource): boolean =>
  Object.keys(definedFields(given)).length > 0 || given.highlight !== undefined || given.cardUnit !== undefined

const hashOf = (units: readonly Unit[]): string =>
  scopedId('selection', ...units.map(({ id, text, file }) => `${id} ${file?.blob} ${text}`))

/** The texts that readers have now, and those that the user has corrected. */
const takenOut = ({ edits }: Selection, previous: PostContent | undefined): string[] => [
  ...(previous?.units.flatMap((unit) => (isPartHeading(unit) ? [] : unit.text)) ?? []),
  ...edits.map((note) => note.edits?.original ?? ''),
]

/** A person's find keeps its id when a surname turns up later, so the spellings count too. */
export const fingerprintOf = ({ id, text, forms = [] }: Redaction): string =>
  scopedId('find', id, ...[text, ...forms].sort()).slice(0, 12)

async function quoteOf(
  deps: Pick<ContentServices, 'openPackage' | 'posts'>,
  { account, scope }: AccountCall,
  id: string,
  passage?: string,
): Promise<PostContent['quote']> {
  const post = await deps.posts.find(account, id)
  if (!post || (await closedPosts(scope)).has(id)) throw new VivimError('not-found', 'The quoted post is gone.')
  if (post.author !== account && !post.permissions.quote) throw new VivimError('forbidden', 'The author does not allow quoting.')
  // Opening a post with a view limit would spend a view.
  const wanted = post.limited ? undefined : passage
  const whole = wanted && post.truncated && post.package ? await deps.openPackage(account, post, post.package) : post
  return {
    id,
    author: post.author,
    text: quotedText(whole.content, wanted),
    ...(post.url && { url: post.url }),
  }
}

/** Those who are known to have a quoted post, unless it is public. */
export async function privateQuoteOf(
  deps: Pick<ContentServices, 'context' | 'posts'>,
  account: Did,
  id: string,
): Promise<SharePreview['privateQuote']> {
  const policy = (await deps.context.records(account).get(shares, id))?.policy
  if (policy) return policy.public ? undefined : { circles: policy.circles, people: policy.people }
  const post = await deps.posts.find(account, id)
  return post?.audience === 'public'
    ? undefined
    : { circles: post?.circle ? [post.circle.id] : [], people: post ? [post.author] : [] }
}

export interface Prepared
  extends Composed,
    Pick<Snapshot, 'source' | 'selection'>,
    Pick<SharePreview, 'omitted' | 'parts' | 'steps' | 'notUnderstood' | 'messageIds' | 'sources' | 'versions' | 'gainsResults'> {
  /** Set if the content was selected from the conversation as it is now. */
  version?: string | undefined
  /** For each unit that the user has edited: its text before the first edit. */
  originals?: ReadonlyMap<string, string>
}

interface PrepareOptions {
  /** The whole content that readers have now. */
  previous?: PostContent | undefined
  textsOnly?: boolean
  keepsTitle?: boolean
  isPreviewed?: boolean
  /** Selects nothing that follows these messages. */
  until?: readonly MessageId[] | undefined
}

/**
 * Builds the content for `given`, or for an edit of `old`. An edit keeps the same units unless it selects again.
 * With `keepsTitle`, even that ignores a new title of the conversation. A share from before 0.8.0 gains sources and kinds only `isPreviewed`.
 */
export async function prepare(
  deps: ContentServices,
  call: AccountCall,
  given: ShareSource,
  old?: Snapshot,
  { textsOnly = false, keepsTitle = false, isPreviewed = false, until, previous = old?.content }: PrepareOptions = {},
): Promise<Prepared> {
  const source = { ...(old && typedChoices(old)), ...definedFields(given) }
  const credited = old || source.quote ? undefined : await creditedPost(deps, call, source.items?.[0])
  if (credited) source.quote = credited
  // The setting is copied, so that turning it off later reveals nothing in an edit.
  if (!old && source.items?.length && (await hidesPersonal(deps, call.account))) source.hidePersonal ??= true
  const selectsAgain = given.items || given.omit || given.leaf || given.include || given.toolOutput !== undefined
  const pinned = selectsAgain ? undefined : old?.selection
  const after = old?.selection.pastEnd ? old.selection.end : undefined
  await deps.repairSessions(call.account, source.items)
  // Read first, so that a change during the selection outdates it.
  const version = pinned || until ? undefined : await versionOfSource(deps, call, source).catch(ignoreErrors('not-found'))
  const selected = await selectUnits(deps.library, call, source, after, until ?? pinned?.lasts)
  const notUnderstood = await notUnderstoodIn(deps.library, call, source)
  const units = selected.units.slice(0, pinned?.count)
  const hash = hashOf(units)
  if (pinned && pinned.hash !== hash) throw new VivimError('conflict', 'The conversation has changed. Select the content again.')
  const quote =
    source.quote === old?.source.quote || !source.quote
      ? old?.content.quote
      : await quoteOf(deps, call, source.quote, given.quotePassage)
  const shared = selected.shared.slice(0, units.length).flat()
  // An edit must not add sub-agents' steps that the share did not have.
  const steps = hashOf(selected.steps.slice(0, units.length).flat())
  const withSteps = !pinned || pinned.steps === steps
  const checks = await checksFor(deps, call, given.nameModel)
  const all = withSteps ? units.flatMap((_, at) => [...(selected.shared[at] ?? []), ...(selected.steps[at] ?? [])]) : shared
  const isAsShown = !old || old.selection.asShown === true || isPreviewed
  const omit = [...(source.omit ?? []), ...selected.removed.map(({ id }) => id)]
  const versions = isAsShown ? await chooseVersions(deps.library, call, shared, { ...source, omit }) : []
  const drafts = new Set(versions.flatMap(({ unit, shared }) => (shared ? [] : unit)))
  const kept = all.filter(({ id }) => !drafts.has(id))
  const shown = isAsShown ? await asShown(deps.library, call, kept, all) : undefined
  const unsplit = await unsplitTexts(deps.library, call, kept)
  const sent = kept.filter(({ file }) => !file || source.attachments !== false)
  const { title: earlierTitle } = (keepsTitle ? old?.selection : pinned) ?? selected
  const { title, headings } = followText(
    { title: earlierTitle, headings: source.headings },
    { shared: sent, takenOut: takenOut(selected, previous) },
  )
  if (headings) source.headings = headings
  // The first conversation's title would misname the parts of the others. A post that gains parts keeps the title that it has.
  const isCollection = !old?.content.title && Boolean(headings?.length) && new Set(source.items?.map(conversationOf)).size > 1
  const composed = await compose(
    {
      units: shown?.units ?? kept,
      hasFacts: isAsShown,
      unsplit,
      rest: await restOf(deps, call, source, { ...selected, sent, unsplit }, checks.known),
      summary: source.summary ? await summaryUnits(deps.library, call, source, shared, checks.words) : [],
      title: isCollection ? undefined : title && ownTitle(title, [...units, ...selected.removed], shared),
      quote,
      stepsNotShared: pinned ? old?.content.stepsNotShared : selected.agentCalls.notShared || undefined,
      ...checks,
      textsOnly,
      readBlob: (id) => readBlob(deps, call.account, id),
    },
    source,
  )
  const originals = new Map(selected.edits.map(({ target, edits }) => [target ?? '', edits?.original ?? '']))
  const attached = composed.content.attachments.length
  const count = new Set(shared.flatMap(({ id, file }) => (file || drafts.has(id) ? [] : id))).size + attached
  return {
    ...composed,
    version,
    originals,
    selection: {
      count: units.length,
      hash,
      title,
      ...(withSteps && { steps }),
      end: (until ? old?.selection : pinned)?.end ?? selected.end,
      pastEnd: (after && selected.end === after) || undefined,
      lasts: pinned ? pinned.lasts : selected.lasts,
      edited: units.flatMap(({ id }) => (originals.has(id) ? id : [])),
      notUnderstood: pinned ? pinned.notUnderstood : countNotUnderstood(notUnderstood) || undefined,
      asShown: isAsShown || undefined,
    },
    sources: shown?.sources,
    versions: versions.length > 0 ? versions : undefined,
    gainsResults: (old && !old.selection.asShown && Boolean(shown?.sources?.shared || versions.length)) || undefined,
    notUnderstood,
    messageIds: selected.messageIds,
    omitted: selected.omitted,
    steps: selected.agentCalls.total || undefined,
    parts: { shared: count, total: Math.max(count, selected.total) },
  }
}

/** The fields of an edit that need no conversation. */
const textFields = new Set([
  'redact',
  'accept',
  'keep',
  'hidePersonal',
  'hideSecrets',
  'region',
  'title',
  'comment',
  'warning',
  'stakeholders',
])

/**
 * Adds to `given` the phrases that the share hides but the current rules would show. Only an edit that the author has previewed
 * may reveal them.
 */
async function stillHiding(
  deps: ContentServices,
  call: AccountCall,
  given: ShareSource,
  id: string,
  old: Snapshot,
): Promise<ShareSource> {
  if (old.finds?.length === 0) return given
  const rebuilt = await prepare(deps, call, { nameModel: given.nameModel }, old).catch(ignoreErrors('conflict', 'not-found'))
  if (!rebuilt || rebuilt.digest === old.digest) return given
  const stored = await deps.openPackage(call.account, { id, author: call.account }, old.package)
  const revealed = revealedBetween(stored, { content: rebuilt.content, files: rebuilt.bodies }, true)
  return revealed.length > 0 ? { ...given, redact: withRevealed({ ...old.source, ...definedFields(given) }, revealed) } : given
}

/** Errors: `private-conversation` and `not-found`. Nothing is read again for such a post, not even from its other conversations. */
export async function requireOpenSources(
  deps: Pick<ContentServices, 'closedSources'>,
  account: Did,
  share: StoredShare,
): Promise<void> {
  const { hasPrivate, hasDeleted } = await closedSourcesOf(deps, account, share)
  if (hasPrivate) throw new VivimError('private-conversation')
  if (hasDeleted)
    throw new VivimError('not-found', 'A conversation of this post was deleted. You can only hide more of the post.')
}

/** Like `prepare`. If a conversation has changed, is private or is gone, an edit of the text works on the content that was shared. */
export async function prepareEdit(
  deps: ContentServices,
  call: AccountCall,
  given: ShareSource,
  share: StoredShare | undefined,
  isPreviewed = false,
): Promise<Prepared> {
  const old = share?.snapshot
  try {
    if (share && !share.draft) await requireOpenSources(deps, call.account, share)
    const previous = old && (await wholeOf(deps, call.account, share.id, old).catch(ignoreErrors()))?.content
    const prepared = await prepare(deps, call, given, old, { isPreviewed, previous })
    if (!old || isPreviewed || prepared.digest === old.digest) return prepared
    const source = await stillHiding(deps, call, given, share.id, old)
    return source === given ? prepared : await prepare(deps, call, source, old, { previous })
  } catch (error) {
    const isTextEdit = Object.entries(definedFields(given)).every(
      ([name, value]) => textFields.has(name) || isDeepStrictEqual(value, old?.source[name as keyof ShareSource]),
    )
    if (!old || !isTextEdit || !isVivimError(error, 'conflict', 'not-found', 'private-conversation')) throw error
    const source = { ...typedChoices(old), ...definedFields(given) }
    const stored = await deps.openPackage(call.account, { id: share.id, author: call.account }, old.package)
    const composed = await recompose(
      stored,
      { quote: stored.content.quote, ...(await checksFor(deps, call, given.nameModel)) },
      source,
    )
    const count = composed.content.units.length
    return { ...composed, selection: old.selection, omitted: 0, parts: { shared: count, total: count } }
  }
}

/** A share's whole content, and the range of the highlight that its author chose. */
export const wholeOf = async (
  deps: Pick<ContentServices, 'openPackage'>,
  account: Did,
  id: string,
  { content, truncated, highlight, package: ref }: Snapshot,
): Promise<Pick<SharePackage, 'content' | 'highlight'>> =>
  truncated ? await deps.openPackage(account, { id, author: account }, ref) : { content, highlight: chosenRange(highlight) }

/** Without content changes, an edit keeps the stored snapshot, even if its conversation has changed or is gone. */
export async function previewOf(
  deps: ContentServices,
  call: AccountCall,
  given: ShareSource,
  share: StoredShare | undefined,
): Promise<Omit<SharePreview, 'stakeholders'> & { source: ShareSource }> {
  const old = share?.snapshot
  if (!old || changesContent(given)) {
    const prepared = await prepareEdit(deps, call, given, share, true)
    const earlier = old && (await wholeOf(deps, call.account, share.id, old).catch(ignoreErrors()))
    return { ...prepared, highlight: chooseHighlight(prepared, given, earlier) }
  }
  // Only a rebuild can list the redactions, because the snapshot does not hold the redacted text.
  // Without the conversation, the sent content still shows which details are visible.
  const unreadable = ignoreErrors('not-found', 'conflict', 'private-conversation', 'too-large')
  const rebuilt =
    (await prepare(deps, call, given, old).catch(unreadable)) ??
    (await prepareEdit(deps, call, given, share, true).catch(unreadable))
  if (rebuilt?.digest === old.digest) return { ...rebuilt, highlight: highlightIn(rebuilt.content, chosenRange(old.highlight)) }
  const { content, highlight } = await wholeOf(deps, call.account, share.id, old)
  const parts = { shared: content.units.length, total: content.units.length }
  return {
    content,
    highlight: highlightIn(content, highlight),
    digest: old.digest,
    source: old.source,
    redactions: [],
    uncertain: [],
    otherWords: [],
    files: [],
    omitted: 0,
    parts,
  }
}
