/** Runs redaction in a thread, which starts on demand and ends when it has been idle. */
import { LRUCache } from 'lru-cache'
import { VivimError } from '../../contract/errors.ts'
import { postLimits } from '../../contract/social/post.ts'
import { createJobWorker } from '../../util/job-worker.ts'
import { startThread } from '../../util/runners.ts'
import type { Scans } from './detect/blocks.ts'
import type { Field } from './field.ts'
import type { Redacted, RedactOptions } from './redact.ts'
import type { Surroundings } from './surroundings.ts'

export interface Job {
  fields: readonly Field[]
  options: RedactOptions
  /** Returns the finds instead of the redacted texts. */
  findsOnly?: boolean
}
export type Result = Redacted | { surroundings: Surroundings; scans: Scans }
interface Purpose {
  /** The caller shows no list of finds, so those that change no text may be missing. */
  textsOnly?: boolean | undefined
  /** Names the text, such as by its conversation. The rules then skip what they have read of its previous version. */
  subject?: string | undefined
}
type Texts = Omit<Redacted, 'scans'>

/** By subject. They are kept here, because the thread ends between the turns of a conversation. */
const recentScans = new LRUCache<string, Scans>({
  max: 40,
  maxSize: 100_000,
  // A block takes about as much memory as ten finds.
  sizeCalculation: (scans) => scans.values().reduce((sum, finds) => sum + 10 + Object.values(finds).flat().length, 1),
})

/** A post this short takes less time than starting the thread, and should not wait behind a long one. */
const INLINE_CHARACTERS = 2000
/** A capital after the first word, or a script without capitals. Such text needs the lists of names, which only the thread loads. */
const mayHoldName = /\P{L}\p{Lu}[\p{L}'’]|\p{Lo}|\bmy |\bi'?m /u
/** So does a conversation in which the writer or any capital appears, because a name may be its first word or have no capital. */
const isAboutWriter = /\b(?:i|me|we|our|ich|mi(?:ch|r|s)?|meine?|je|ma|mon)\b/i
const entry = new URL(import.meta.url.endsWith('.ts') ? './redact-thread.ts' : './redact-thread.js', import.meta.url)

const worker = createJobWorker<Job, Result>(
  () => startThread('redact', entry),
  (cause) =>
    new VivimError('unavailable', 'The text could not be checked, so nothing was sent. Try again, or share less.', { cause }),
)

async function runInThread({ fields, options, findsOnly = false }: Job, subject: string | undefined, timeLimit?: number) {
  const earlier = subject === undefined ? undefined : recentScans.get(subject)
  const { scans, ...result } = await worker.run({ fields, options: { ...options, scans: earlier }, findsOnly }, timeLimit)
  if (subject !== undefined && scans.size > 0) recentScans.set(subject, scans)
  return result
}

let rules: typeof import('./redact.ts') | undefined
async function redactInline(fields: readonly Field[], options: RedactOptions): Promise<Texts> {
  // Each `import()` resolves its path again.
  rules ??= await import('./redact.ts')
  const { scans: _, ...result } = await rules.redact(fields, { ...options, withoutLexicon: true })
  return result
}

/** Errors: `too-large`, `too-many-requests`, `bad-request`; `unavailable` if a detector fails or takes too long. */
export async function redactFields(
  fields: readonly Field[],
  { textsOnly, subject, ...options }: RedactOptions & Purpose,
  timeLimit?: number,
): Promise<Texts> {
  const size = fields.reduce((sum, { text, isCopy }) => sum + (isCopy ? 0 : text.length), 0)
  if (size > postLimits.text) throw new VivimError('too-large', 'A share can hold 2 million characters, including text files.')
  const withoutListed = textsOnly && !options.hidePersonal && !options.anonymous && !options.accept?.length
  if (
    size <= INLINE_CHARACTERS &&
    !options.surroundings &&
    !options.scored?.length &&
    !options.names?.length &&
    !options.accept?.length &&
    !fields.some(
      ({ text, voice }) =>
        mayHoldName.test(text) ||
        (voice === 'user' && (isAboutWriter.test(text) || fields.some((one) => /\p{Lu}/u.test(one.text)))),
    )
  )
    return await redactInline(fields, { ...options, withoutListed })
  if (size <= INLINE_CHARACTERS && withoutListed) {
    // With these options, a name is removed only if git's output gives it as an author's, which takes no list to see.
    const known = { login: options.known?.login }
    const result = await redactInline(fields, { ...options, known, withoutListed })
    if (result.redactions.length === 0) return result
  }
  return (await runInThread({ fields, options }, subject, timeLimit)) as Texts
}

/** Divides fields into groups that are no larger than a share. A longer field is divided too. */
function inGroups(fields: readonly Field[]): Field[][] {
  const groups: Field[][] = []
  let room = 0
  for (const field of fields)
    for (let at = 0; at < field.text.length; at += postLimits.text) {
      const text = field.text.slice(at, at + postLimits.text)
      if (text.length > room) {
        groups.push([])
        room = postLimits.text
      }
      groups.at(-1)?.push({ ...field, text })
      room -= text.length
    }
  return groups
}

export function joinSurroundings(all: readonly Surroundings[]): Surroundings {
  const joined = new Map(all[0])
  for (const [key, finds] of all.slice(1).flatMap((one) => [...one])) joined.set(key, [...(joined.get(key) ?? []), ...finds])
  return joined
}

/** Reads a conversation of any size by the rules alone, for the option `surroundings`. Errors: those of `redactFields`, but `too-large`. */
export async function surroundingsOf(
  fields: readonly Field[],
  options: Pick<RedactOptions, 'bare' | 'known' | 'region'>,
  subject: string,
): Promise<Surroundings> {
  const all: Surroundings[] = []
  for (const [at, group] of inGroups(fields).entries()) {
    const result = await runInThread({ fields: group, options, findsOnly: true }, `${subject} ${at}`)
    if ('surroundings' in result) all.push(result.surroundings)
  }
  return joinSurroundings(all)
}
