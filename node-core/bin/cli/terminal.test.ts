import { PassThrough } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { VivimError } from '../../contract/errors.ts'
import { recoverySheet } from '../../contract/recovery-sheet.ts'
import { fail } from './outcome.ts'
import { readRecoveryPhrase } from './phrases.ts'
import { createTerminal } from './terminal.ts'

function stage({
  tty = false,
  json = false,
  environment = {},
}: {
  tty?: boolean
  json?: boolean
  environment?: Record<string, string>
} = {}) {
  const raw: boolean[] = []
  const input = Object.assign(new PassThrough(), { isTTY: tty, setRawMode: (on: boolean) => raw.push(on) })
  const output = Object.assign(new PassThrough(), { isTTY: tty, columns: 60 })
  const errors = Object.assign(new PassThrough(), { isTTY: tty, columns: 60 })
  let now = 0
  const terminal = createTerminal({ input, output, errors }, { json, environment, monotonic: () => now })
  const taken = (stream: PassThrough) => String(stream.read(stream.readableLength) ?? '')
  return {
    terminal,
    input,
    raw,
    out: () => taken(output),
    err: () => taken(errors),
    advance: (ms: number) => {
      now += ms
    },
  }
}

describe('command-line output', () => {
  it('is styled (bold, dim) only on a TTY, and not when NO_COLOR is set or TERM is “dumb”', () => {
    expect(stage({ tty: true }).terminal.bold('x')).toBe('\x1b[1mx\x1b[22m')
    expect(stage().terminal.bold('x')).toBe('x')
    expect(stage({ tty: true, environment: { NO_COLOR: '1' } }).terminal.dim('x')).toBe('x')
    expect(stage({ tty: true, environment: { TERM: 'dumb' } }).terminal.dim('x')).toBe('x')
  })

  it('goes to stdout for JSON results, and to stderr for status messages', () => {
    const { terminal, out, err } = stage({ json: true })
    terminal.printJson({ a: 1 })
    terminal.say('hello')
    expect([out(), err()]).toEqual(['{"a":1}\n', 'hello\n'])
  })
})

describe('progress output', () => {
  const step = (done: number, stage = 'Importing') => ({ stage, done, total: 100, detail: '5 messages' })
  it('redraws a progress bar on a single line when writing to a terminal', () => {
    const { terminal, err, advance } = stage({ tty: true })
    const progress = terminal.progress()
    progress.show(step(0))
    progress.show(step(1))
    advance(200)
    progress.show(step(50))
    progress.end()
    const text = err()
    expect(text).not.toContain('\n')
    expect(text.split('\r\x1b[2K').map((line) => line.replaceAll(/[█░]+/g, '|'))).toEqual([
      '',
      'Importing | 0 %  5 messages',
      'Importing | 50 %  5 messages',
      '',
    ])
  })
  it('prints an occasional plain line without a bar when writing to a pipe', () => {
    const { terminal, err, advance } = stage()
    const progress = terminal.progress()
    for (let done = 0; done < 100; done++) {
      progress.show(step(done))
      advance(100)
    }
    progress.show(step(0, 'Merging'))
    progress.end()
    expect(err().split('\n')).toEqual([
      'Importing  0 %  5 messages',
      'Importing  50 %  5 messages',
      'Merging  0 %  5 messages',
      '',
    ])
  })
  it('prints nothing in JSON mode', () => {
    const { terminal, err } = stage({ json: true })
    terminal.progress().show(step(1))
    expect(err()).toBe('')
  })
})

describe('a command-line prompt', () => {
  it('does not echo a typed passphrase, and still applies Backspace and Ctrl-U to the input', async () => {
    const { terminal, input, raw, err } = stage({ tty: true })
    const asked = terminal.askHidden('Passphrase: ')
    input.write('wrong\x15cor\x1b[Drekt\x7f\x7fct')
    input.write(' größe\r')
    expect(await asked).toBe('correct größe')
    expect(err()).toBe('Passphrase: \n')
    expect(raw).toEqual([true, false])
  })
  it('returns the first line when two lines are pasted, and leaves the second line for the next prompt', async () => {
    const { terminal, input, err } = stage({ tty: true })
    const first = terminal.ask('Sure? ')
    input.write('yes\nsecond\n')
    expect(await first).toBe('yes')
    expect(await terminal.ask('Again? ')).toBe('second')
    expect(err()).toContain('Sure? ')
  })
  it('rejects with “cancelled” when the user presses Ctrl-C, the input ends or the command is aborted', async () => {
    for (const end of [(input: PassThrough) => input.write('abc\x03'), (input: PassThrough) => input.end()]) {
      const { terminal, input, raw } = stage({ tty: true })
      const asked = terminal.askHidden('? ')
      end(input)
      await expect(asked).rejects.toMatchObject({ code: 'cancelled' })
      expect(raw.at(-1)).toBe(false)
    }
    const { terminal } = stage({ tty: true })
    const stopped = new AbortController()
    const asked = terminal.askHidden('? ', stopped.signal)
    stopped.abort()
    await expect(asked).rejects.toMatchObject({ code: 'cancelled' })
  })
})

describe('command errors', () => {
  it('are printed as short text, or as a JSON error object in JSON mode', () => {
    const plain = stage()
    expect(fail(new VivimError('store-locked', 'It is process 7.'), plain.terminal)).toBe(1)
    expect(plain.err()).toBe('vivim: Another process has this data directory open.\nIt is process 7.\n')
    const json = stage({ json: true })
    expect(fail(new VivimError('bad-request', 'limit: must be 1.'), json.terminal)).toBe(2)
    expect(JSON.parse(json.err())).toMatchObject({
      code: 'bad-request',
      status: 400,
      detail: 'limit: must be 1.',
      retryable: false,
    })
  })
  it('are printed without a stack trace and with control characters escaped when the exception is unexpected', () => {
    const { terminal, err } = stage()
    expect(fail(new TypeError('odd \x1b[2J'), terminal)).toBe(1)
    expect(err()).toBe('vivim: Something went wrong inside the node. Nothing was lost.\nTypeError: odd ␛[2J\n')
  })
})

describe('the prompt for the recovery phrase', () => {
  const phrase = [...'abcdefghijklmnopqrstuvwx'].join(' ')
  it.for([phrase, recoverySheet(phrase, null).split('\n\n')[3]])(
    'takes one line, or the rows of the sheet: %#',
    async (pasted) => {
      const { terminal, input } = stage({ tty: true })
      input.write(`${pasted}\r`)
      expect(await readRecoveryPhrase(terminal, undefined, new AbortController().signal)).toBe(phrase)
    },
  )
})
