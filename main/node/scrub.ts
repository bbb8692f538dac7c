/**
 * Removes user data from crash output: paths outside the app, quoted text, addresses, names, IDs and keys. Unrecognized
 * lines are dropped.
 */

import { z } from 'zod'
import { attempt } from '../../node-core/contract/attempt.ts'

/** Maximum lines per report and characters per line. */
const limits = { lines: 40, signs: 200 } as const

/** Matches a stack frame: function, file, line and column. */
const frame = /^\s*at (?:(?:async )?([\w$.<># [\]]{1,80}) \()?(?:file:\/\/)?([^()]*?)(?::(\d+)(?::(\d+))?)?\)?$/
/** Matches an error's name and code, but not its message, which may quote user content. */
const error = /^(?:Uncaught )?((?:[A-Z]\w{0,40})?(?:Error|Exception|Warning))\b(?: \[([A-Z][A-Z0-9_]{1,60})\])?/
/** Matches OS, Node.js and SQLite error codes. */
const code = /\b(?:E[A-Z]{2,15}|ERR_[A-Z0-9_]{2,60}|SQLITE_[A-Z_]{2,40}|SIG[A-Z]{2,8})\b/g
/** Matches the runtime's fatal error messages. */
const fatal =
  /^(?:#\s*)?(?:FATAL ERROR: [A-Za-z:, .-]{1,120}|Fatal (?:error|JavaScript)[A-Za-z:, .-]{0,120}|Aborted|Segmentation fault|Node\.js v[\d.]{1,20})/
/** Matches the node's fixed log messages. */
const logMessagePattern = /^[A-Za-z’', -]{1,100}$/
/** Matches the app's own files. All other paths are private. */
const appPathPattern = /(?:^|[/\\])((?:out|node_modules|node-core|app\.asar)[/\\][\w@.+\-/\\]{1,120})$/

const logged = z.object({
  msg: z.string().optional(),
  err: z.object({ type: z.string().optional(), code: z.string().optional(), stack: z.string().optional() }).optional(),
})

/** Returns the diagnostic lines of `words`, with user data removed. */
export function scrub(words: string): string[] {
  const lines = words.split(/\r?\n/).flatMap((line) => (line.startsWith('{') ? ofLog(line) : [line]))
  const kept = lines.flatMap((line) => {
    const clean = lineOf(line)
    return clean === undefined ? [] : [clean.slice(0, limits.signs)]
  })
  return kept.slice(-limits.lines)
}

/** Extracts the message, error name, code and stack frames from a JSON log line. */
function ofLog(line: string): string[] {
  const entry = logged.safeParse(attempt(() => JSON.parse(line))).data
  if (!entry) return []
  const { msg, err } = entry
  const named = err && [err.type, err.code && `[${err.code}]`].filter(Boolean).join(' ')
  const frames = err?.stack?.split('\n').filter((one) => one.trimStart().startsWith('at ')) ?? []
  return [...(msg && logMessagePattern.test(msg) ? [`log: ${msg}`] : []), ...(named ? [named] : []), ...frames]
}

function lineOf(line: string): string | undefined {
  if (line.startsWith('log: ') && logMessagePattern.test(line.slice(5))) return line
  const [, name, place = '', row, column] = frame.exec(line) ?? []
  if (line.trimStart().startsWith('at ')) {
    const where = /^node:[\w/]{1,60}$/.test(place) ? place : (appPathPattern.exec(place)?.[1] ?? '…')
    const at = [where.replaceAll('\\', '/'), row, column].filter(Boolean).join(':')
    return `    at ${name ? `${name} (${at})` : at}`
  }
  const [, kind, named] = error.exec(line) ?? []
  const codes = [...new Set([named, ...(line.match(code) ?? [])].filter((one) => one !== undefined))]
  if (kind) return [kind, ...codes].join(' ')
  const end = fatal.exec(line.trim())
  if (end) return end[0]
  return codes.length > 0 ? `… ${codes.join(' ')}` : undefined
}
