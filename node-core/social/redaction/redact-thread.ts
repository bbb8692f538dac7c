/** Worker thread that redacts one share at a time. */
import { parentPort } from 'node:worker_threads'
import { isVivimError } from '../../contract/errors.ts'
import { redact } from './redact.ts'
import type { Answer, Job } from './redactor.ts'

parentPort?.on('message', async ({ fields, options }: Job) => {
  const answer: Answer = await redact(fields, options).catch((error: unknown) => {
    if (!isVivimError(error)) throw error
    return { code: error.code, detail: error.detail }
  })
  parentPort?.postMessage(answer)
})
