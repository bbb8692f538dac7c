/** The process's standard input. On Windows, Electron replaces `process.stdin` with a stream that has already ended. */
import { createReadStream, fstatSync } from 'node:fs'
import { Socket } from 'node:net'
import type { Readable } from 'node:stream'
import { isatty, ReadStream } from 'node:tty'
import type { Keyboard } from './prompt.ts'

export function standardInput(): Readable & Partial<Keyboard & Pick<Socket, 'unref'>> {
  const given: Readable = process.stdin
  if (Reflect.get(given, 'fd') === 0) return given
  try {
    if (isatty(0)) return new ReadStream(0)
    if (fstatSync(0).isFile()) return createReadStream('', { fd: 0, autoClose: false })
    // With `manualStart`, a command that reads nothing leaves the input to the next program.
    const pipe = { fd: 0, readable: true, writable: false, manualStart: true }
    return new Socket(pipe)
  } catch {
    // A program that was started without a console or a pipe has no standard input.
    return given
  }
}
