/**
 * The file in which the app tells `npm start` whether its window and node run. A pipe would not do: macOS starts the app itself, and
 * a running app may take over the launch. The start script uses this module too.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { attempt } from '../../node-core/contract/attempt.ts'

const startReport = z.object({
  /** The app does not work here, so the browser is used instead. */
  failure: z.string().optional(),
  /** The app works, but the library is not open. The window offers what can be done. */
  notOpen: z.string().optional(),
})
export type StartReport = z.output<typeof startReport>

const NAME = 'vivim-start-report.json'

/** The folder comes from a command line, so this never replaces a file. */
export const writeStartReport = (folder: string, report: StartReport): void =>
  attempt(() => writeFileSync(join(folder, NAME), JSON.stringify(report), { flag: 'wx' }))

/** Undefined until the whole report is there. */
export const readStartReport = (folder: string): StartReport | undefined =>
  attempt(() => startReport.parse(JSON.parse(readFileSync(join(folder, NAME), 'utf8'))))
