/** The places where a job worker's program can run: a thread, a child process, or a utility process of the desktop app. */
import { Worker } from 'node:worker_threads'
import { type HelperProgram, type HelperRequest, helperReport } from '../contract/desktop/helper-processes.ts'
import { appPort, channelToNode, type UtilityPort } from './node-channel.ts'

export interface RunnerEvents {
  onAnswer(answer: unknown): void
  /** The program ended or could not start. It may be called more than once. */
  onExit(cause: unknown): void
}
/** A started program. */
export interface Runner {
  post(job: unknown): void
  /** Only a busy runner keeps the node's process alive. */
  setBusy(isBusy: boolean): void
  end(): Promise<unknown>
}

const exited = (how: number | string | null): Error => new Error(`The program ended with ${how}.`)

export function startThread(name: string, entry: URL, { onAnswer, onExit }: RunnerEvents): Runner {
  const worker = new Worker(entry, { name, execArgv: [] })
  worker.on('message', onAnswer).on('error', onExit)
  worker.on('exit', (code) => onExit(exited(code)))
  return {
    post: (job) => worker.postMessage(job),
    setBusy: (isBusy) => (isBusy ? worker.ref() : worker.unref()),
    end: () => worker.terminate(),
  }
}

/** The child ends by itself if the node is killed, because only its channel keeps it alive. */
function startChild(entry: URL, { onAnswer, onExit }: RunnerEvents): Runner {
  const { fork } = process.getBuiltinModule('node:child_process')
  const child = fork(entry, { execArgv: [], serialization: 'advanced', stdio: ['ignore', 'ignore', 'ignore', 'ipc'] })
  const gone = new Promise((resolve) => {
    child.on('error', resolve).on('exit', (code, signal) => resolve(exited(signal ?? code)))
  }).then(onExit)
  child.on('message', onAnswer)
  function setBusy(isBusy: boolean): void {
    for (const handle of [child, child.channel]) handle?.[isBusy ? 'ref' : 'unref']()
  }
  return {
    // A child that could not start has no channel, and reports an error.
    post: (job) => child.connected && child.send(job as object, () => {}),
    setBusy,
    end() {
      setBusy(true)
      child.kill('SIGKILL')
      return gone
    },
  }
}

let runs = 0
function startInApp(port: UtilityPort, program: HelperProgram, { onAnswer, onExit }: RunnerEvents): Runner {
  const run = runs++
  const request = (message: HelperRequest): void => port.postMessage(message)
  function listen({ data }: { data: unknown }): void {
    const { data: report } = helperReport.safeParse(data)
    if (report?.run !== run) return
    if (report.type === 'helper-answer') onAnswer(report.answer)
    else onExit(exited(report.code))
  }
  port.on('message', listen)
  request({ type: 'helper-start', run, program })
  return {
    post: (job) => request({ type: 'helper-job', run, job }),
    setBusy() {},
    async end() {
      port.off('message', listen)
      request({ type: 'helper-end', run })
    },
  }
}

/** Starts a program in a process, because the C allocator keeps about 100 MB of a thread that has ended. */
export function startProcess(program: HelperProgram, entry: URL, events: RunnerEvents): Runner {
  if (appPort) return startInApp(appPort, program, events)
  // The app's executable is running a `vivim` command. Its fuses forbid starting it as Node.
  return process.versions['electron'] ? startThread(program, entry, events) : startChild(entry, events)
}

export const startModelProcess = (entry: URL, events: RunnerEvents): Runner => startProcess('model-process', entry, events)

/** Sends the result of `answer` for each job. */
export function onJobs<Job>(answer: (job: Job) => Promise<object>): void {
  const post = channelToNode(async (job) => post(await answer(job as Job)))
}
