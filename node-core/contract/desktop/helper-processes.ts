/**
 * Messages about the node's helper processes in the desktop app: that of the models, and those of large imports. Only the app can
 * start a utility process, so it does that for the node, and passes messages on without reading them. The node numbers the processes.
 */
import { z } from 'zod'

const run = z.int().min(0)
/** The names of their entry points. */
const program = z.enum(['model-process', 'import-process'])
export type HelperProgram = z.output<typeof program>

/** From the node to the app. */
export const helperRequest = z.discriminatedUnion('type', [
  z.object({ type: z.literal('helper-start'), run, program }),
  z.object({ type: z.literal('helper-job'), run, job: z.unknown() }),
  z.object({ type: z.literal('helper-end'), run }),
])
export type HelperRequest = z.output<typeof helperRequest>

/** From the app to the node. */
export const helperReport = z.discriminatedUnion('type', [
  z.object({ type: z.literal('helper-answer'), run, answer: z.unknown() }),
  z.object({ type: z.literal('helper-exit'), run, code: z.number() }),
])
export type HelperReport = z.output<typeof helperReport>
