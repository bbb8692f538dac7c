/** Terminal prompts, with or without echo. */
import type { Readable, Writable } from 'node:stream'
import { VivimError } from '../../contract/errors.ts'

export interface Keyboard {
  readonly isTTY?: boolean
  setRawMode(on: boolean): unknown
}
interface PromptStreams {
  readonly input: Readable & Partial<Keyboard>
  readonly errors: Writable
}

/** Asks for a line and echoes it. Error: `cancelled` at Ctrl-C, Ctrl-D or the end of the input. */
export const askLine = (asked: PromptStreams, question: string, signal?: AbortSignal): Promise<string> =>
  ask(asked, question, true, signal)
/** Asks for a line that is not shown. Error: `cancelled`. */
export const askHidden = (asked: PromptStreams, question: string, signal?: AbortSignal): Promise<string> =>
  ask(asked, question, false, signal)

/** Uses raw mode so that the terminal never echoes input itself. */
function ask({ input, errors }: PromptStreams, question: string, echo: boolean, signal?: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const line: string[] = []
    const decoder = new TextDecoder()
    const finish = (settle: () => void) => {
      input.off('data', onMessage)
      input.off('end', cancel)
      signal?.removeEventListener('abort', cancel)
      input.setRawMode?.(false)
      input.pause()
      errors.write('\n')
      settle()
    }
    const cancel = () => finish(() => reject(new VivimError('cancelled')))
    const onMessage = (chunk: Uint8Array | string) => {
      const text = (typeof chunk === 'string' ? chunk : decoder.decode(chunk, { stream: true })).replaceAll(escapes, '')
      let rest = ''
      for (const key of text) {
        if (key === '\r' || key === '\n')
          return finish(() => {
            // Keep pasted input after the newline for the next prompt.
            const behind = text.slice(text.indexOf(key) + 1).replace(/^\n/, '')
            if (behind) input.unshift(typeof chunk === 'string' ? behind : Buffer.from(behind))
            resolve(line.join(''))
          })
        if (key === '\x03' || (key === '\x04' && line.length === 0)) return cancel()
        rest += edit(line, key)
      }
      if (echo) errors.write(rest)
    }
    if (signal?.aborted) return reject(new VivimError('cancelled'))
    // Disable echo before printing the prompt, so input typed immediately stays hidden.
    input.setRawMode?.(true)
    errors.write(question)
    signal?.addEventListener('abort', cancel, { once: true })
    input.on('data', onMessage)
    input.once('end', cancel)
    input.resume()
  })
}

/** Matches escape sequences such as arrow keys, which must not end up in a passphrase. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is looked for.
const escapes = /\x1b(?:\[[0-9;?]*[@-~]|O.|)/g

/** Applies one keystroke to the line and returns the text to echo. */
function edit(line: string[], key: string): string {
  if (key === '\x7f' || key === '\b') return line.pop() === undefined ? '' : '\b \b'
  if (key === '\x15') return '\b \b'.repeat(line.splice(0).length)
  if (key < ' ') return ''
  line.push(key)
  return key
}
