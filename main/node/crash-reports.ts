/** Local crash reports, never uploaded. Each has the time, process, exit code and stack frames, but no user data. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../node-core/contract/attempt.ts'
import { type CrashReport, crashReport } from '../../node-core/contract/desktop/computer.ts'
import { readJsonFile, replaceFileSync } from '../small-file.ts'
import { scrub } from './scrub.ts'

/** Number of most recent reports to keep. */
const maxReports = 20

export interface CrashReports {
  readonly folder: string
  /** Saves a report with scrubbed stderr output (`words`). Never throws, even on a full disk. */
  write(crash: { what: CrashReport['what']; at: number; code: number; ran: number | null; ready: boolean; words: string }): void
  /** The newest first. */
  list(): CrashReport[]
  clear(): void
}

/** @param folder the report folder, created on the first write */
export function createCrashReports(folder: string, about: Pick<CrashReport, 'version' | 'system'>): CrashReports {
  // The folder does not exist before the first crash.
  const names = (): string[] =>
    (attempt(() => readdirSync(folder)) ?? [])
      .filter((name) => /^\d{13,15}-\d+\.json$/.test(name))
      .sort()
      .reverse()
  return {
    folder,
    write({ words, ...crash }) {
      const report: CrashReport = { ...about, ...crash, lines: scrub(words) }
      try {
        mkdirSync(folder, { recursive: true, mode: 0o700 })
        const used = names()
        const taken = used.filter((name) => name.startsWith(`${crash.at}-`)).length
        const path = join(folder, `${crash.at}-${taken}.json`)
        replaceFileSync(path, `${JSON.stringify(report, undefined, 2)}\n`)
        for (const name of names().slice(maxReports)) rmSync(join(folder, name), { force: true })
      } catch {
        // Failing to save a report must not disrupt the app.
      }
    },
    list: () => names().flatMap((name) => readJsonFile(join(folder, name), crashReport) ?? []),
    clear() {
      for (const name of names()) rmSync(join(folder, name), { force: true })
    },
  }
}
