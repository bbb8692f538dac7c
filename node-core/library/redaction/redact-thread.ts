/** Worker thread that redacts one share at a time. */
import { answerJobs } from '../../util/job-worker.ts'
import { readSurroundings } from './read-fields.ts'
import { redact } from './redact.ts'
import type { Job, Result } from './redactor.ts'

answerJobs<Job, Result>(({ fields, options, findsOnly }) => (findsOnly ? readSurroundings : redact)(fields, options))
