/** Renders pages on worker threads, which start on demand and end when idle. */
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import PQueue from 'p-queue'
import { VivimError } from '../contract/errors.ts'
import type { RenderJob } from './job.ts'

const entry = new URL(import.meta.url.endsWith('.ts') ? './render-thread.ts' : './render-thread.js', import.meta.url)
const IDLE_MS = 60_000
const MAX_WAITING = 100
/** Crafted Markdown takes superlinear time. After this long, the page is rendered as plain text instead. */
const TIME_LIMIT_MS = 20_000
/** In characters. Larger pages have a thread of their own, so that they do not delay the others. */
const SMALL_PAGE = 50_000

export function createPageThread(timeLimitMs = TIME_LIMIT_MS): (job: RenderJob) => Promise<string> {
  const queue = new PQueue({ concurrency: 1 })
  let worker: Worker | undefined
  let idle: NodeJS.Timeout | undefined

  function stop(): void {
    void worker?.terminate()
    worker = undefined
  }
  async function run(job: RenderJob, limitMs: number): Promise<string> {
    clearTimeout(idle)
    try {
      if (!worker) {
        worker = new Worker(entry, {
          execArgv: [],
          env: { NODE_ENV: 'production' },
          resourceLimits: { maxOldGenerationSizeMb: 1024 },
        })
        // `once` reports the errors of a job. One that comes after its time limit must not end the process.
        worker.on('error', () => {})
        await once(worker, 'message')
      }
      worker.ref()
      worker.postMessage(job)
      const [html] = await once(worker, 'message', { signal: AbortSignal.timeout(limitMs) })
      worker.unref()
      idle = setTimeout(stop, IDLE_MS).unref()
      return html
    } catch (error) {
      stop()
      throw error
    }
  }
  return async (job) => {
    if (queue.size >= MAX_WAITING) throw new VivimError('too-many-requests')
    return queue.add(() => run(job, timeLimitMs).catch(() => run({ ...job, plain: true }, TIME_LIMIT_MS)))
  }
}

const [small, large] = [createPageThread(), createPageThread()]

/** The content of the page's `body`. Error: `too-many-requests`. */
export function renderPage(job: RenderJob): Promise<string> {
  const units = job.blocks.flatMap((block) => (block.kind === 'html' ? [] : block.content.units))
  return (units.reduce((sum, { text }) => sum + text.length, 0) > SMALL_PAGE ? large : small)(job)
}
