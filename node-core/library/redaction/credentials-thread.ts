/** Worker thread that finds credentials in long texts. */
import { answerJobs } from '../../util/job-worker.ts'
import { locateCredentials } from './locate-credentials.ts'

answerJobs(locateCredentials)
