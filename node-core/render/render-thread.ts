/** Answers each job with its HTML. The first message only says that the thread is ready. */
import { parentPort } from 'node:worker_threads'
import type { RenderJob } from './job.ts'
import { staticPage } from './static-page.ts'

parentPort?.on('message', (job: RenderJob) => parentPort?.postMessage(staticPage(job)))
parentPort?.postMessage('')
