/** Worker thread that redacts one share at a time. */
import { answerJobs } from '../../util/job-worker.ts'
import { redact } from './redact.ts'
import type { Job } from './redactor.ts'

answerJobs(({ fields, options }: Job) => redact(fields, options))
