/** Removes credentials from what an assistant gets. Paths, names and addresses stay, because an agent needs them. */
import { VivimError } from '../../contract/errors.ts'
import { type FoundCredentials, withoutPositions } from '../../text/found-credentials.ts'
import { createJobWorker } from '../../util/job-worker.ts'
import { startThread } from '../../util/runners.ts'
import type { Texts } from './locate-credentials.ts'

/** Texts up to this length hold up the caller's thread for less time than starting another takes. */
const INLINE_CHARACTERS = 100_000
const entry = new URL(import.meta.url.endsWith('.ts') ? './credentials-thread.ts' : './credentials-thread.js', import.meta.url)

const worker = createJobWorker<Texts, FoundCredentials>(
  () => startThread('credentials', entry),
  (cause) => new VivimError('unavailable', 'The text could not be checked for secrets, so it was not returned.', { cause }),
)

let rules: typeof import('./locate-credentials.ts') | undefined

/**
 * The texts are read together and in order, so a credential that is found in one is found in all.
 * Pass whole texts, and cut them afterwards. `bare` are the finds of `bareSecrets` in their conversation.
 * Errors: `unavailable`, `too-many-requests`.
 */
export async function findCredentials(texts: readonly string[], bare: readonly string[] = []): Promise<FoundCredentials> {
  if (texts.reduce((sum, { length }) => sum + length, 0) > INLINE_CHARACTERS) return await worker.run({ texts, bare })
  rules ??= await import('./locate-credentials.ts')
  return await rules.locateCredentials({ texts, bare })
}

/** Returns one text for each of `texts`. See `findCredentials`. */
export const removeCredentials = async (texts: readonly string[], bare?: readonly string[]): Promise<string[]> =>
  withoutPositions(texts, (await findCredentials(texts, bare)).positions)
