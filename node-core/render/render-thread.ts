/** Answers each job with its HTML. */
import { answerJobs } from '../util/job-worker.ts'
import type { RenderJob } from './job.ts'
import { staticPage } from './static-page.ts'

answerJobs(async (job: RenderJob) => staticPage(job))
