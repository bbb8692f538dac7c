/** Has the model read a share's English prose. It reads only while a request waits, and each passage only once. */
import { hash } from 'node:crypto'
import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import { MAX_MODEL_CHARACTERS, type ModelProgress, type ModelWait } from '../../../contract/api/models.ts'
import { isVivimError, throwIfCancelled } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { LocalModel } from '../../../ports/local-model.ts'
import { createLocks } from '../../../util/lock.ts'
import type { Field } from '../field.ts'
import type { ScoredPassage } from '../people/model-names.ts'
import { languagesOf, passagesOf } from '../prose.ts'
import type { ScoredWord } from './inference.ts'

const STEP_MS = 2500

/** A failure of the model is no error: `progress` reports it. Error: `cancelled`. */
export type ReadNames = (
  call: { account: Did; signal: AbortSignal },
  fields: readonly Field[],
  wait: ModelWait,
) => Promise<{ progress: ModelProgress; scored: ScoredPassage[] }>

function englishPassages(fields: readonly Field[]): { passages: string[]; total: number; isWhole: boolean } {
  const passages = new Set<string>()
  let total = 0
  for (const passage of passagesOf(fields)) {
    if (passages.has(passage) || !languagesOf(passage).isEnglish) continue
    if (total + passage.length > MAX_MODEL_CHARACTERS) return { passages: [...passages], total, isWhole: false }
    passages.add(passage)
    total += passage.length
  }
  return { passages: [...passages], total, isWhole: true }
}

const keyOf = (passage: string): string => hash('sha256', passage, 'base64')

export function createNameReader(context: ContextWith<'clock' | 'storage'>, model: LocalModel<ScoredWord[]>): ReadNames {
  const { clock } = context
  // Only positions and scores are stored, so a deleted conversation leaves no name here.
  const cache = createCache<ScoredWord[]>(context, {
    name: 'redaction.scored-words',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 50_000, bytes: 16 * 1024 * 1024 }),
  })
  const locks = createLocks()
  /** An account queues one passage at a time, so accounts take turns, and overlapping previews share their work. */
  const readOnce = (account: Did, passage: string): Promise<ScoredWord[]> =>
    locks(account, async () => {
      const known = await cache.get(account, keyOf(passage))
      if (known) return known
      const words = await model.run(passage)
      await cache.put(account, keyOf(passage), words)
      return words
    })

  return async ({ account, signal }, fields, wait) => {
    if (!(await model.isInstalled())) return { progress: { state: 'absent', read: 0, total: 0 }, scored: [] }
    const { passages, total, isWhole } = englishPassages(fields)
    const known = await cache.getMany(account, passages.map(keyOf))
    // Waiting for the whole of a text that is too long could never succeed.
    const until = clock.monotonic() + { skip: 0, step: STEP_MS, wait: isWhole ? Infinity : 0 }[wait]
    const scored: ScoredPassage[] = []
    let error: ModelProgress['error']
    for (const [at, text] of passages.entries()) {
      throwIfCancelled(signal)
      try {
        const words = known[at] ?? (!error && clock.monotonic() < until ? await readOnce(account, text) : undefined)
        if (words) scored.push({ text, words })
      } catch (cause) {
        if (!isVivimError(cause)) throw cause
        error = { code: cause.code, text: cause.detail ?? cause.message }
      }
    }
    const read = scored.reduce((sum, { text }) => sum + text.length, 0)
    const state = error ? 'failed' : read < total && wait !== 'wait' ? 'reading' : isWhole ? 'done' : 'too-long'
    return { progress: { state, read, total, error }, scored }
  }
}
