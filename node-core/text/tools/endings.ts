/** Reads how a call ended from the lines that agent programs write around a tool's output. Pure. */
import type { Ending } from './step-types.ts'

interface Result {
  readonly text: string
  readonly error?: boolean | undefined
}
/** One program's layout of a result. Undefined if the result does not have it. */
export type Frame = (result: Result) => Ending | undefined

export const exited = (exit: number, output: string): Ending => ({ state: exit === 0 ? 'done' : 'failed', exit, output })

/** Only the edges of a result are the program's. An exit code anywhere else is part of the output. */
const EDGE = 400

/** For a program that ends a result with `pattern`, whose first group is the exit code. */
export const exitAtEnd =
  (pattern: RegExp): Frame =>
  ({ text }) => {
    const found = pattern.exec(text.slice(-EDGE))
    return found ? exited(Number(found[1]), text.slice(0, -found[0].length)) : undefined
  }

/** The same for a program that adds the line only to a result that it marks as an error. */
export const failureAtEnd =
  (pattern: RegExp): Frame =>
  (result) =>
    result.error ? exitAtEnd(pattern)(result) : undefined

export const claudeCodeFrame: Frame = ({ text, error }) => {
  if (text.startsWith('Command running in background')) return { state: 'unknown', output: '' }
  const found = error && /^(?:Error: )?Exit code (-?\d{1,10})\n?/.exec(text)
  return found ? exited(Number(found[1]), text.slice(found[0].length)) : undefined
}

const codexHeader =
  /^(?:(?:Chunk ID:|Wall time|Exit code:|Process (?:exited|running)|Original token|Total output|Script (?:completed|failed|running|terminated)).*(?:\n|$))+(?:Output:\n*)?/

export const codexFrame: Frame = ({ text }) => {
  if (/^(?:apply_patch verification failed|patch rejected)/.test(text)) return { state: 'failed', output: text }
  const start = /^Command: [\s\S]*?\n(?=Chunk ID: )/.exec(text)?.[0].length ?? 0
  const [header] = codexHeader.exec(text.slice(start, start + EDGE)) ?? []
  if (!header) return undefined
  const output = text.slice(start + header.length)
  const exit = /(?:Exit code:|exited with code) (-?\d{1,10})/.exec(header)?.[1]
  if (exit) return exited(Number(exit), output)
  return { state: /running/.test(header) ? 'unknown' : /failed|terminated/.test(header) ? 'failed' : 'done', output }
}

export const copilotFrame: Frame = (result) =>
  /<command [^<>]*(?:still running|started in [\w ]*background)[^<>]*>\s*$/.test(result.text.slice(-EDGE))
    ? { state: 'unknown', output: result.text }
    : exitAtEnd(/\n*<(?:exited|[^<>\n]{1,100} (?:completed|exited)) with exit code (-?\d{1,10})>\s*$/)(result)

/** Gemini CLI and Qwen Code. Newer versions leave out an exit code of 0. */
export const geminiFrame: Frame = ({ text }) => {
  const body = /^<untrusted_context>\n([\s\S]*)\n<\/untrusted_context>\s*$/.exec(text)?.[1] ?? text
  const [header] = /^(?:Command: [\s\S]*?\nDirectory: .*\n)?(?:Output|Stdout): /.exec(body) ?? []
  if (!header) return undefined
  const [footer = ''] =
    /(?:\n(?:(?:Exit Code|Signal|Background PIDs|Process Group PGID): .*|(?:Error|Stderr): \(\w+\)))+\s*$/.exec(
      body.slice(-EDGE),
    ) ?? []
  const output = body.slice(header.length, body.length - footer.length)
  if (/Signal: [^(0]/.test(footer)) return { state: 'unknown', output }
  return exited(Number(/Exit Code: (-?\d{1,10})/.exec(footer)?.[1] ?? 0), output)
}

const anyFrame: Frame = (result) => claudeCodeFrame(result) ?? codexFrame(result) ?? copilotFrame(result) ?? geminiFrame(result)

const refused =
  /^(?:Error: )?(?:<tool_use_error>|The user (?:doesn't|does not|rejected|denied)|Permission (?:to use|for this)|\[Request interrupted|(?:exec command )?rejected by user|aborted|Tool execution aborted)/

/** Without `frame`, the program is not known, and each layout is tried. */
export function endingOf(result: Result, frame: Frame = anyFrame): Ending {
  if (refused.test(result.text)) return { state: 'not-run', output: result.text }
  const ending = frame(result) ?? { state: 'done', output: result.text }
  return result.error && ending.state !== 'not-run' ? { ...ending, state: 'failed' } : ending
}
