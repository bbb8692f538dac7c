/** The report of `vivim self-test` and of the desktop app's `--self-test`. */
import { z } from 'zod'

const partResult = z.object({
  part: z.string(),
  /** `unavailable`: this system does not offer it, and VIVIM works without it. `skipped`: an earlier part failed. */
  state: z.enum(['ok', 'unavailable', 'skipped', 'failed']),
  milliseconds: z.number(),
  detail: z.string().optional(),
})
export type PartResult = z.output<typeof partResult>

export const selfTestReport = z.object({ ok: z.boolean(), version: z.string(), system: z.string(), parts: z.array(partResult) })
export type SelfTestReport = z.output<typeof selfTestReport>

/** Throws if the part is broken. Returns a sentence if this system does not offer it. */
export type PartCheck = (signal: AbortSignal) => Promise<{ unavailable: string } | undefined> | Promise<void>

const PART_TIMEOUT_MS = 180_000
const MAX_DETAIL_LENGTH = 300

interface CheckerDeps {
  /** Milliseconds. */
  now(): number
  /** Folders whose paths may hold the user's name. They are left out of the report. */
  privateFolders: readonly string[]
  signal?: AbortSignal
}

/** Runs checks, and collects their results. */
export function createChecker({ now, privateFolders, signal: outer }: CheckerDeps) {
  const parts: PartResult[] = []
  const spellings = privateFolders
    .filter((folder) => folder.length > 3)
    .flatMap((folder) => [folder, folder.replaceAll('\\', '/'), encodeURI(folder.replaceAll('\\', '/'))])
    .sort((a, b) => b.length - a.length)

  function describe(error: unknown): string {
    const [message = ''] = String(error instanceof Error ? error.message : error).split('\n')
    return spellings.reduce((text, folder) => text.replaceAll(folder, '…'), message).slice(0, MAX_DETAIL_LENGTH)
  }

  /** `needs` names the parts that must have passed. */
  async function check(part: string, needs: readonly string[], run: PartCheck): Promise<void> {
    const lacking = needs.find((name) => !parts.some((one) => one.part === name && one.state === 'ok'))
    if (lacking) return void parts.push({ part, state: 'skipped', milliseconds: 0, detail: `Needs “${lacking}”.` })
    const started = now()
    const record = (state: PartResult['state'], detail?: string): void =>
      void parts.push({ part, state, milliseconds: Math.round(now() - started), ...(detail && { detail }) })
    const signal = AbortSignal.any([AbortSignal.timeout(PART_TIMEOUT_MS), ...(outer ? [outer] : [])])
    try {
      signal.throwIfAborted()
      const outcome = await new Promise<Awaited<ReturnType<PartCheck>>>((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason))
        run(signal).then(resolve, reject)
      })
      record(outcome ? 'unavailable' : 'ok', outcome?.unavailable)
    } catch (error) {
      record('failed', describe(error))
    }
  }

  const report = (version: string, system: string): SelfTestReport => ({
    ok: parts.every(({ state }) => state === 'ok' || state === 'unavailable'),
    version,
    system,
    parts,
  })
  return { check, parts, report }
}
export type Checker = ReturnType<typeof createChecker>

export function formatSelfTest({ ok, version, system, parts }: SelfTestReport): string {
  const width = Math.max(...parts.map(({ part }) => part.length))
  const lines = parts.map(
    ({ part, state, milliseconds, detail }) => `${state.padEnd(12)}${part.padEnd(width)}  ${detail ?? `${milliseconds} ms`}`,
  )
  const failed = parts.filter(({ state }) => state === 'failed').map(({ part }) => part)
  return [
    `VIVIM ${version} on ${system}`,
    ...lines,
    ok ? 'The self-test passed.' : `The self-test failed: ${failed.join(', ')}.`,
  ].join('\n')
}
