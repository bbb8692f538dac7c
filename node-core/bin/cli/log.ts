/** The node's logger: JSON lines with no user content. */
import { appendFileSync, mkdirSync, renameSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { type Logger, pino } from 'pino'
import { attempt } from '../../contract/attempt.ts'
import type { Logger as NodeLogger } from '../../http/problems.ts'

const MAX_FILE_BYTES = 512 * 1024

/** A full file replaces the one before it. A line that cannot be written is dropped. */
const boundedFile = (path: string) => ({
  write(line: string): void {
    attempt(() => mkdirSync(dirname(path), { mode: 0o700 }))
    attempt(() => statSync(path).size > MAX_FILE_BYTES && renameSync(path, `${path}.old`))
    attempt(() => appendFileSync(path, line, { mode: 0o600 }))
  },
})

/** Writes to `file`, or else to stderr. */
export function openLog(file?: string): NodeLogger {
  const logger: Logger = pino(
    { base: null, serializers: { err: serializeError } },
    file === undefined ? pino.destination({ dest: 2, sync: true }) : boundedFile(file),
  )
  return { info: (facts, message) => logger.info(facts, message), error: (facts, message) => logger.error(facts, message) }
}

/** Serializes the name, code and stack frames of an error and its causes. Omits messages, which may quote user content. */
function serializeError(error: unknown): object[] {
  const chain: object[] = []
  for (let at = error; at instanceof Error && chain.length < 5; at = at.cause) {
    const code = 'code' in at && typeof at.code === 'string' ? { code: at.code } : {}
    const places = (at.stack ?? '')
      .split('\n')
      .filter((line) => line.startsWith('    at '))
      .slice(0, 8)
    chain.push({ name: at.name, ...code, at: places.map((line) => line.trim()) })
  }
  return chain
}
