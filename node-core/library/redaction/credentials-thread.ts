/** Worker thread that removes credentials from long texts. */
import { answerJobs } from '../../util/job-worker.ts'
import { withoutCredentials } from './without-credentials.ts'

answerJobs(withoutCredentials)
