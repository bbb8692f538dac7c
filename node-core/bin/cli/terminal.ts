/** Terminal I/O for commands. Results go to stdout; status messages and prompts go to stderr. */
import type { Readable, Writable } from 'node:stream'
import { styleText } from 'node:util'
import { bidiControls } from './format.ts'
import { createProgress, type Progress } from './progress.ts'
import { askHidden, askLine, type Keyboard } from './prompt.ts'

/** The standard streams, replaceable in tests. */
export interface Streams {
  readonly input: Readable & Partial<Keyboard>
  readonly output: Writable & { readonly isTTY?: boolean; readonly columns?: number }
  readonly errors: Writable & { readonly isTTY?: boolean; readonly columns?: number }
}

export interface Terminal {
  readonly streams: Streams
  /** True with `--json`. */
  readonly json: boolean
  /** Whether the user can be prompted. */
  readonly interactive: boolean
  /** Whether stdout is a TTY. */
  readonly shown: boolean
  /** Columns of the screen; 100 in a pipe. */
  readonly width: number
  /** Writes a line to stdout. */
  print(line: string): void
  /** Writes JSON to stdout. */
  printJson(value: unknown): void
  /** Writes a line to stderr. */
  say(line: string): void
  /** Reports what a command did: `value` with `--json`, otherwise `line` on stderr. */
  report(value: unknown, line: string): void
  bold(text: string): string
  dim(text: string): string
  /** Creates a progress indicator, which is silent when piped with `--json`. */
  progress(): Progress
  /** Prompts for one line. Error: `cancelled`. */
  ask(question: string, signal?: AbortSignal): Promise<string>
  /** Like `ask`, without echo. */
  askHidden(question: string, signal?: AbortSignal): Promise<string>
}

/** Creates a terminal. Callers must check `interactive` before prompting. */
export function createTerminal(
  streams: Streams,
  options: {
    json: boolean
    /** The variables NO_COLOR and TERM. */
    environment: Readonly<Record<string, string | undefined>>
    /** Monotonic clock in milliseconds, used to throttle progress. */
    monotonic: () => number
  },
): Terminal {
  const { input, output, errors } = streams
  const { json, environment, monotonic } = options
  const plain = Boolean(environment['NO_COLOR']) || environment['TERM'] === 'dumb'
  const shown = output.isTTY === true
  const styled = shown && !plain
  const animated = errors.isTTY === true && environment['TERM'] !== 'dumb'
  const keyboard = { input, errors }
  const terminal: Terminal = {
    streams,
    json,
    shown,
    interactive: input.isTTY === true && errors.isTTY === true,
    width: Math.max(20, output.columns ?? 100),
    print: (line) => void output.write(`${line}\n`),
    printJson: (value) => void output.write(`${escapeBidi(JSON.stringify(value, null, shown ? 2 : undefined))}\n`),
    say: (line) => void errors.write(`${line.replaceAll(bidiControls, '')}\n`),
    report: (value, line) => (json ? terminal.printJson(value) : terminal.say(line)),
    bold: (text) => (styled ? styleText('bold', text, { validateStream: false }) : text),
    dim: (text) => (styled ? styleText('dim', text, { validateStream: false }) : text),
    progress: () => createProgress(errors, { animated, silent: json && !animated, monotonic }),
    ask: (question, signal) => askLine(keyboard, question, signal),
    askHidden: (question, signal) => askHidden(keyboard, question, signal),
  }
  return terminal
}

/** Uses JSON escapes, so that the parsed value is unchanged. */
const escapeBidi = (json: string): string =>
  json.replaceAll(bidiControls, (control) => `\\u${control.charCodeAt(0).toString(16)}`)
