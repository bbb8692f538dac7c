/** Renders pages on worker threads, which start on demand and end when idle. */

import { ignoreErrors, VivimError } from '../contract/errors.ts'
import { createJobWorker } from '../util/job-worker.ts'
import { startThread } from '../util/runners.ts'
import { escapeForHost } from './host/escape.ts'
import type { RenderedPage, RenderJob } from './job.ts'
import { withinLimits } from './limits.ts'

const entry = new URL(import.meta.url.endsWith('.ts') ? './render-thread.ts' : './render-thread.js', import.meta.url)
const IDLE_MS = 60_000
const MAX_WAITING = 100
/** Crafted Markdown takes superlinear time. After this long, the page is rendered as plain text instead. */
const TIME_LIMIT_MS = 20_000
/** In characters. Larger pages have a thread of their own, so that they do not delay the others. */
const SMALL_PAGE = 50_000
/** In characters. An upload holds its text twice, so more would not fit a link host even when compressed. */
const LARGEST_FOR_HOST = 12_000_000

/** With the thread's code and stack, this keeps a page under 300 MB. A page that needs more is rendered as plain text instead. */
const resourceLimits = { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 12 }

/** Replacing through a function takes a third of the memory that replacing with a string takes. */
const escapeText = (text: string): string => text.replace(/[&<]/g, (sign) => (sign === '&' ? '&amp;' : '&lt;'))

export function createPageThread(timeLimitMs = TIME_LIMIT_MS): (job: RenderJob) => Promise<RenderedPage> {
  const worker = createJobWorker<RenderJob, RenderedPage>(
    () => startThread('render', entry, { env: { NODE_ENV: 'production' }, resourceLimits }),
    (cause) => new VivimError('internal', undefined, { cause }),
    { maxWaiting: MAX_WAITING, idleMs: IDLE_MS },
  )
  return async (whole) => {
    const { job, unformatted, restore } = withinLimits(whole)
    const { html, parts } =
      (await worker.run(job, timeLimitMs).catch(ignoreErrors('internal'))) ??
      (await worker.run({ ...job, plain: true }, TIME_LIMIT_MS))
    return {
      html: restore(html, job.host ? escapeForHost : escapeText),
      parts: parts && { ...parts, unformatted: Math.max(unformatted, parts.unformatted) },
    }
  }
}

const [small, large] = [createPageThread(), createPageThread()]

/** Errors: `too-many-requests`, `too-large`, `link-too-large`. */
export async function drawPage(job: RenderJob): Promise<RenderedPage> {
  const units = job.blocks.flatMap((block) => (block.kind === 'html' ? [] : block.content.units))
  const size = units.reduce((sum, { text }) => sum + text.length, 0)
  if (job.host && size > LARGEST_FOR_HOST) throw new VivimError('link-too-large')
  return await (size > SMALL_PAGE ? large : small)(job)
}

/** The content of the page's `body`. */
export const renderPage = async (job: RenderJob): Promise<string> => (await drawPage(job)).html
