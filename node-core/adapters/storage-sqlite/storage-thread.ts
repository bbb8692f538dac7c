/** Worker entry point for `job.ts`. */
import { dirname } from 'node:path'
import { parentPort, workerData } from 'node:worker_threads'
import { toStorageError } from './errors.ts'
import { integrityErrors } from './integrity.ts'
import type { Job, JobMessage } from './job.ts'
import { openReadOnly } from './open.ts'
import { copyInto } from './pages.ts'

const job: Job = workerData
const post = (message: JobMessage) => parentPort?.postMessage(message)

try {
  const connection = openReadOnly(job.store, dirname(job.store))
  try {
    if (job.kind === 'copy') await copyInto(connection, job.to)
    else for (const stage of ['quick', 'full'] as const) post({ found: { stage, damages: integrityErrors(connection, stage) } })
  } finally {
    connection.close()
  }
} catch (error) {
  // Error classes do not survive postMessage, so send the code.
  const { code, detail } = toStorageError(error, dirname(job.store))
  post({ failed: { code, detail } })
}
