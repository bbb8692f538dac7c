/** Worker thread that detects export formats from the first bytes of files. For archives it reads only the entry names. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { recogniseEach } from '../../library/imports/watching/recognise.ts'
import type { Recognised } from '../../library/imports/watching/rules.ts'
import { expose } from './rpc.ts'

/** The thread's `workerData`. */
export interface RecogniserData {
  folder: string
  /** Relative to `folder`. */
  paths: readonly string[]
}
export interface RecogniserThread {
  run(): Promise<Recognised[]>
}

const { folder, paths } = workerData as RecogniserData

expose(parentPort as MessagePort, { run: () => recogniseEach(folder, paths) } satisfies RecogniserThread)
