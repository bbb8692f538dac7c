/** Answers each job with its HTML. */
import { answerJobs } from '../util/job-worker.ts'
import type { RenderedPage, RenderJob } from './job.ts'
import { staticPage } from './static-page.ts'

// Only a host's page needs MathJax.
answerJobs(
  async (job: RenderJob): Promise<RenderedPage> =>
    job.host ? (await import('./host/host-page.ts')).hostPage(job, job.host) : { html: staticPage(job) },
)
