/** Runs one command line as this process. */
import { setMaxListeners } from 'node:events'
import { overviewText } from '../commands/overview.ts'
import { runThin } from '../thin/thin.ts'

/** Sets the exit code. `folder` is the directory of the entry point. */
export async function main(folder: string): Promise<void> {
  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  let asked: number | undefined
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      // A repeated signal forces an exit, which is safe for the store. Signals within one second count as one request.
      if (asked !== undefined && performance.now() - asked > 1000) process.exit(130)
      asked ??= performance.now()
      stopping.abort()
    })
  }
  // The reader may close the pipe early, as in `vivim list | head`.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1))

  const args = process.argv.slice(2)
  if (args.length <= 1 && ['--help', '-h', 'help', undefined].includes(args[0]))
    return void process.stdout.write(`${overviewText}\n`)
  const { signal } = stopping
  process.exitCode = (await runThin(args, folder, signal)) ?? (await (await import('./run.ts')).run(args, folder, signal))
  // An unfinished WebRTC handshake can leave a native handle that keeps the process alive after everything is closed.
  setInterval(() => process.stdout.writableLength + process.stderr.writableLength === 0 && process.exit(), 2000).unref()
}
