/** Runs the local models and large imports for a node, in further utility processes. */
import { constants, setPriority } from 'node:os'
import { dirname, join } from 'node:path'
import { type UtilityProcess, utilityProcess } from 'electron'
import { attempt } from '../../node-core/contract/attempt.ts'
import { type HelperProgram, type HelperReport, helperRequest } from '../../node-core/contract/desktop/helper-processes.ts'

const serviceNames: Record<HelperProgram, string> = { 'model-process': 'VIVIM models', 'import-process': 'VIVIM import' }

/** `nodeEntry` is the file that `node` runs. The processes end with that node. */
export function serveHelperProcesses(node: UtilityProcess, nodeEntry: string): void {
  const running = new Map<number, UtilityProcess>()
  let isOver = false

  function report(message: HelperReport): void {
    if (!isOver) node.postMessage(message)
  }
  function end(child: UtilityProcess | undefined): void {
    // A process that is still starting cannot be killed yet.
    if (child?.kill() === false) child.once('spawn', () => child.kill())
  }
  function start(run: number, program: HelperProgram): void {
    const entry = join(dirname(nodeEntry), `${program}.js`)
    const child = utilityProcess.fork(entry, [], { serviceName: serviceNames[program], stdio: 'ignore' })
    // An unhandled fatal V8 error would throw in the app. `exit` follows it.
    child.on('error', () => undefined)
    // The node has this priority too: Linux does not favour the foreground window automatically.
    if (process.platform === 'linux')
      child.once('spawn', () => attempt(() => child.pid && setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL)))
    child.on('message', (answer) => report({ type: 'helper-answer', run, answer }))
    child.once('exit', (code) => {
      running.delete(run)
      report({ type: 'helper-exit', run, code })
    })
    running.set(run, child)
  }

  node.once('exit', () => {
    isOver = true
    for (const child of running.values()) end(child)
  })
  node.on('message', (message) => {
    const { data: request } = helperRequest.safeParse(message)
    if (request?.type === 'helper-start') start(request.run, request.program)
    else if (request?.type === 'helper-job') running.get(request.run)?.postMessage(request.job)
    else if (request) end(running.get(request.run))
  })
}
