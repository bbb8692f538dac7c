/** Removes credentials from what an assistant gets. Paths, names and addresses stay, because an agent needs them. */
import { VivimError } from '../../contract/errors.ts'
import { createJobWorker } from '../../util/job-worker.ts'
import { startThread } from '../../util/runners.ts'
import type { Texts } from './without-credentials.ts'

/** Texts up to this length hold up the caller's thread for less time than starting another takes. */
const INLINE_CHARACTERS = 100_000
const entry = new URL(import.meta.url.endsWith('.ts') ? './credentials-thread.ts' : './credentials-thread.js', import.meta.url)

const worker = createJobWorker<Texts, string[]>(
  () => startThread('credentials', entry),
  (cause) => new VivimError('unavailable', 'The text could not be checked for secrets, so it was not returned.', { cause }),
)

let rules: typeof import('./without-credentials.ts') | undefined

/**
 * Returns one text for each of `texts`. They are read together and in order, so a credential that is found in one is removed
 * from all. Pass whole texts, and cut them afterwards. `bare` are the finds of `bareSecrets` in their conversation.
 * Errors: `unavailable`, `too-many-requests`.
 */
export async function removeCredentials(texts: readonly string[], bare: readonly string[] = []): Promise<string[]> {
  if (texts.reduce((sum, { length }) => sum + length, 0) > INLINE_CHARACTERS) return await worker.run({ texts, bare })
  rules ??= await import('./without-credentials.ts')
  return await rules.withoutCredentials({ texts, bare })
}
