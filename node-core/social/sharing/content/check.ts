/** Checks a share's texts with the name model and the rules. */
import { type ModelWait, whyUnread } from '../../../contract/api/models.ts'
import type { Mark, SharePreview } from '../../../contract/api/social/share-preview.ts'
import { MAX_REMEMBERED_NAMES, type ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { type Field, type KnownNames, type ReadNames, redactFields, type Surroundings } from '../../../library/redaction/index.ts'
import { wordsOf } from '../store/hidden-words.ts'
import { knownNames } from './known-names.ts'
import type { AccountCall } from './select.ts'
import type { ContentServices } from './services.ts'

/** Sensitive text that was found in the unshared parts of the conversations. It may recur in the shared text. */
export interface Rest {
  /** The certain credentials of the whole conversations. */
  secrets: readonly string[]
  /** Undefined if everything that was said is shared. */
  finds: Surroundings | undefined
  /** The messages that `omit` shortens or leaves out. The name model may have read them for an earlier preview. */
  leftOut: readonly Field[]
}

export interface Checks {
  account: Did
  /** The account's always-redacted words. */
  words: readonly string[]
  known: KnownNames
  /** Nobody reads the lists of finds, so they may be incomplete. */
  textsOnly?: boolean
  wait: ModelWait
  readNames(fields: readonly Field[], wait: ModelWait): ReturnType<ReadNames>
  /** What was found in the unshared parts of the conversations. */
  rest?: Rest
}
export interface Finds
  extends Pick<
    SharePreview,
    | 'redactions'
    | 'uncertain'
    | 'otherWords'
    | 'documents'
    | 'moreWords'
    | 'otherLanguage'
    | 'nameModel'
    | 'ownName'
    | 'brokenCode'
  > {
  /** The given source, with the names to remember. */
  source: ShareSource
}

export const checksFor = async (
  deps: Pick<ContentServices, 'context' | 'identityOf' | 'people' | 'readNames'>,
  call: AccountCall,
  wait: ModelWait = 'wait',
): Promise<Checks> => ({
  account: call.account,
  words: await wordsOf(deps, call.account),
  known: await knownNames(deps, call.account),
  wait,
  readNames: (...input) => deps.readNames(call, ...input),
})

/** Returns one redacted text for each field. Only library content is given to the model. Error: `too-large`. */
export async function checkFields(
  fields: readonly Field[],
  { account, words, known, textsOnly, wait, readNames, rest }: Checks,
  source: ShareSource,
  bare: readonly string[],
): Promise<Finds & { texts: string[]; marks: Mark[][] }> {
  const { progress, scored } = source.items?.length ? await readNames(fields, wait) : {}
  // The model reads nothing that is left out, but what it found there before still counts.
  const earlier = rest?.leftOut.length ? (await readNames(rest.leftOut, 'skip')).scored : []
  const { keep, accept = [], redact, region, hidePersonal, hideSecrets, anonymous } = source
  const options = {
    keep,
    accept,
    redact,
    region,
    hidePersonal,
    hideSecrets,
    anonymous,
    words,
    bare: [...bare, ...(rest?.secrets ?? [])],
    surroundings: rest?.finds,
    known,
    textsOnly,
    scored: scored && [...scored, ...earlier],
    names: source.names,
    subject: source.items?.[0] && `${account} ${source.items[0]}`,
  }
  const { names, ...finds } = await redactFields(fields, options)
  if (!progress) return { ...finds, source }

  const listed = new Set([...finds.uncertain, ...finds.otherWords, ...(finds.documents ?? [])].map(({ id }) => id))
  const needsModel = hidePersonal || accept.some((id) => !listed.has(id))
  const blocksSharing = (needsModel && wait !== 'skip' && whyUnread(progress) !== undefined) || undefined
  // People who stay visible are remembered too, because a hidden health detail may be found only through its person.
  const remembers = names.length > 0 && (hidePersonal || accept.length > 0)
  // The rules find their names again by themselves, but the model may be gone by the next update.
  if (remembers && scored?.length && names.length > MAX_REMEMBERED_NAMES)
    throw new VivimError('too-large', 'With the name model, a share can hide 2,000 different names.')
  return {
    ...finds,
    nameModel: { ...progress, blocksSharing },
    source: remembers ? { ...source, names: names.slice(0, MAX_REMEMBERED_NAMES) } : source,
  }
}
