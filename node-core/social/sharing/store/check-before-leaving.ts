/**
 * Checks a share that waited for its date or for consent again when it would leave, because the user may have restricted its
 * conversation meanwhile.
 */
import { LRUCache } from 'lru-cache'
import type { WaitReason } from '../../../contract/api/social/shares.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { prepareFile, redactFields } from '../../../library/redaction/index.ts'
import { STAND_IN } from '../rules/compare-units.ts'
import type { Progress } from '../rules/progress.ts'
import type { Snapshot, StoredShare } from '../rules/share-record.ts'
import { conversationsIn } from './collections.ts'
import { wordsOf } from './hidden-words.ts'
import { needsPackage } from './packages.ts'
import type { StoreServices } from './services.ts'

/** Every read of a waiting share asks, and the answer changes only with its content or the words. */
const recentAnswers = new LRUCache<string, boolean>({ max: 500 })

/** Whether the content shows one of the account's hidden words, other than those that the user chose to keep in this share. */
async function showsHiddenWord(
  deps: Pick<StoreServices, 'context' | 'openPackage'>,
  account: Did,
  id: string,
  snapshot: Snapshot,
): Promise<boolean> {
  const words = await wordsOf(deps, account)
  if (words.length === 0) return false
  const { keep } = snapshot.source
  const key = scopedId('hidden words', snapshot.digest, JSON.stringify([words, keep]))
  const known = recentAnswers.get(key)
  if (known !== undefined) return known
  const { content, files } = needsPackage(snapshot)
    ? await deps.openPackage(account, { id, author: account }, snapshot.package)
    : { content: snapshot.content, files: [] }
  const { title, comment, warning, quote, units, attachments } = content
  const texts = [
    ...[title, comment, warning, quote?.text],
    ...units.flatMap((unit) => [unit.text, unit.title]),
    ...attachments.flatMap(({ name, alt }) => [name, alt]),
    ...files.map((bytes, at) => {
      const file = prepareFile(Buffer.from(bytes), attachments[at]?.mime ?? '', '')
      return 'text' in file ? file.text : undefined
    }),
  ]
  // Skip the stand-ins, because their own text could contain a hidden word.
  const fields = texts.flatMap((text) => (text ? { text: text.split(STAND_IN).join('\0'), voice: 'tool' as const } : []))
  const { redactions } = await redactFields(fields, { words, keep, textsOnly: true })
  const shows = redactions.some(({ kind, applied }) => kind === 'custom' && applied)
  recentAnswers.set(key, shows)
  return shows
}

/** Whether the share waits for a date or for consent before it is sent. */
export const leavesLater = ({ policy, stakeholders }: StoredShare): boolean => policy.starts !== null || stakeholders.length > 0

export const closedSourcesOf = (
  deps: Pick<StoreServices, 'closedSources'>,
  account: Did,
  share: StoredShare,
): ReturnType<StoreServices['closedSources']> => deps.closedSources(account, conversationsIn(share) ?? [])

/** The reason why a waiting share must not be sent, if there is one. */
export async function whyWithheld(
  deps: Pick<StoreServices, 'closedSources' | 'context' | 'openPackage'>,
  account: Did,
  share: StoredShare,
  progress: Progress,
): Promise<WaitReason | undefined> {
  const { id, snapshot, draft } = share
  if (!snapshot || draft || progress.edition !== '' || !leavesLater(share)) return undefined
  if ((share.policy.expires ?? Infinity) <= deps.context.clock.now()) return undefined
  const { hasPrivate, hasDeleted } = await closedSourcesOf(deps, account, share)
  if (hasPrivate) return 'private'
  if (hasDeleted && !share.keptAfterDeletion) return 'deleted'
  try {
    return (await showsHiddenWord(deps, account, id, snapshot)) ? 'hidden-word' : undefined
  } catch (error) {
    if (isVivimError(error)) return 'unchecked'
    throw error
  }
}
