/** The places where a worker can run: a thread, a child process, or a utility process of the desktop app. */
import type { ForkOptions, SpawnOptions } from 'node:child_process'
import { EventEmitter } from 'node:events'
import { Worker, type WorkerOptions } from 'node:worker_threads'
import { type HelperProgram, type HelperRequest, helperReport } from '../contract/desktop/helper-processes.ts'
import { appPort, type UtilityPort } from './node-channel.ts'
import type { Port } from './rpc.ts'

/** A started program. */
export interface Runner {
  readonly port: Port
  /** Resolves with the reason when the program has ended, or could not start. */
  readonly ended: Promise<Error>
  /** Only a busy runner keeps the node's process alive. */
  setBusy(isBusy: boolean): void
  end(): Promise<unknown>
}

const exited = (how: number | string | null): Error => new Error(`The program ended with ${how}.`)
const endOf = (program: EventEmitter): Promise<Error> =>
  new Promise((resolve) => program.on('error', resolve).on('exit', (code, signal) => resolve(exited(signal ?? code))))

export function startThread(name: string, entry: URL, options?: WorkerOptions): Runner {
  const worker = new Worker(entry, { name, execArgv: [], ...options })
  return {
    port: worker,
    ended: endOf(worker),
    setBusy: (isBusy) => (isBusy ? worker.ref() : worker.unref()),
    end: () => worker.terminate(),
  }
}

/** The child ends by itself if the node is killed, because only its channel keeps it alive. */
function startChild(entry: URL): Runner {
  // A detached node has no console, so Windows would open one for the child. `fork` passes that option on to `spawn`.
  const options: ForkOptions & SpawnOptions = {
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    windowsHide: true,
  }
  const child = process.getBuiltinModule('node:child_process').fork(entry, options)
  const ended = endOf(child)
  function setBusy(isBusy: boolean): void {
    for (const handle of [child, child.channel]) handle?.[isBusy ? 'ref' : 'unref']()
  }
  return {
    // A child that could not start has no channel, and reports an error.
    port: { postMessage: (message) => child.connected && child.send(message as object, () => {}), on: child.on.bind(child) },
    ended,
    setBusy,
    end() {
      setBusy(true)
      child.kill('SIGKILL')
      return ended
    },
  }
}

let runs = 0
function startInApp(port: UtilityPort, program: HelperProgram): Runner {
  const run = runs++
  const events = new EventEmitter()
  const request = (message: HelperRequest): void => port.postMessage(message)
  function listen({ data }: { data: unknown }): void {
    const { data: report } = helperReport.safeParse(data)
    if (report?.run !== run) return
    if (report.type === 'helper-answer') events.emit('message', report.answer)
    else events.emit('exit', report.code)
  }
  port.on('message', listen)
  request({ type: 'helper-start', run, program })
  return {
    port: { postMessage: (job) => request({ type: 'helper-job', run, job }), on: events.on.bind(events) },
    ended: endOf(events),
    setBusy() {},
    async end() {
      port.off('message', listen)
      request({ type: 'helper-end', run })
      events.emit('exit', 0)
    },
  }
}

/** Starts a program in a process, because the C allocator keeps about 100 MB of a thread that has ended. */
export function startProcess(program: HelperProgram, entry: URL): Runner {
  if (appPort) return startInApp(appPort, program)
  // The app's executable is running a `vivim` command. Its fuses forbid starting it as Node.
  return process.versions['electron'] ? startThread(program, entry) : startChild(entry)
}
