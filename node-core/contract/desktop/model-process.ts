/**
 * Messages about the name model's process in the desktop app. Only the app can start a utility process, so it does that for the
 * node, and passes jobs and answers on without reading them. The node numbers the processes that it asks for.
 */
import { z } from 'zod'

const run = z.int().min(0)

/** From the node to the app. */
export const modelRequest = z.discriminatedUnion('type', [
  /** A new `run` starts a process, and ends the earlier one. */
  z.object({ type: z.literal('model-job'), run, job: z.unknown() }),
  z.object({ type: z.literal('model-end'), run }),
])
export type ModelRequest = z.output<typeof modelRequest>

/** From the app to the node. */
export const modelReport = z.discriminatedUnion('type', [
  z.object({ type: z.literal('model-answer'), run, answer: z.unknown() }),
  z.object({ type: z.literal('model-exit'), run, code: z.number() }),
])
export type ModelReport = z.output<typeof modelReport>
