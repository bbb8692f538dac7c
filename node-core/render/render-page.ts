/** Renders pages on worker threads, which start on demand and end when idle. */

import { ignoreErrors, VivimError } from '../contract/errors.ts'
import { createJobWorker } from '../util/job-worker.ts'
import { startThread } from '../util/runners.ts'
import type { RenderJob } from './job.ts'

const entry = new URL(import.meta.url.endsWith('.ts') ? './render-thread.ts' : './render-thread.js', import.meta.url)
const IDLE_MS = 60_000
const MAX_WAITING = 100
/** Crafted Markdown takes superlinear time. After this long, the page is rendered as plain text instead. */
const TIME_LIMIT_MS = 20_000
/** In characters. Larger pages have a thread of their own, so that they do not delay the others. */
const SMALL_PAGE = 50_000

export function createPageThread(timeLimitMs = TIME_LIMIT_MS): (job: RenderJob) => Promise<string> {
  const worker = createJobWorker<RenderJob, string>(
    () => startThread('render', entry, { env: { NODE_ENV: 'production' }, resourceLimits: { maxOldGenerationSizeMb: 1024 } }),
    (cause) => new VivimError('internal', undefined, { cause }),
    { maxWaiting: MAX_WAITING, idleMs: IDLE_MS },
  )
  return async (job) =>
    (await worker.run(job, timeLimitMs).catch(ignoreErrors('internal'))) ??
    (await worker.run({ ...job, plain: true }, TIME_LIMIT_MS))
}

const [small, large] = [createPageThread(), createPageThread()]

/** The content of the page's `body`. Error: `too-many-requests`. */
export function renderPage(job: RenderJob): Promise<string> {
  const units = job.blocks.flatMap((block) => (block.kind === 'html' ? [] : block.content.units))
  return (units.reduce((sum, { text }) => sum + text.length, 0) > SMALL_PAGE ? large : small)(job)
}
