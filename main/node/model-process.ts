/** Runs the name model for a node, in a second utility process. */
import { constants, setPriority } from 'node:os'
import { dirname, join } from 'node:path'
import { type UtilityProcess, utilityProcess } from 'electron'
import { attempt } from '../../node-core/contract/attempt.ts'
import { type ModelReport, modelRequest } from '../../node-core/contract/desktop/model-process.ts'

/** `nodeEntry` is the file that `node` runs. The model's process ends with that node. */
export function serveModelProcess(node: UtilityProcess, nodeEntry: string): void {
  let current: { run: number; child: UtilityProcess } | undefined

  function end(): void {
    const child = current?.child
    current = undefined
    // A process that is still starting cannot be killed yet.
    if (child?.kill() === false) child.once('spawn', () => child.kill())
  }
  function start(run: number): UtilityProcess {
    end()
    const child = utilityProcess.fork(join(dirname(nodeEntry), 'model-process.js'), [], {
      serviceName: 'VIVIM name model',
      stdio: 'ignore',
    })
    function report(message: ModelReport): void {
      if (current?.child === child) node.postMessage(message)
    }
    // An unhandled fatal V8 error would throw in the app. `exit` follows it.
    child.on('error', () => undefined)
    // The node has this priority too: Linux does not favour the foreground window by itself.
    if (process.platform === 'linux')
      child.once('spawn', () => attempt(() => child.pid && setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL)))
    child.on('message', (answer) => report({ type: 'model-answer', run, answer }))
    child.once('exit', (code) => report({ type: 'model-exit', run, code }))
    current = { run, child }
    return child
  }

  node.once('exit', end)
  node.on('message', (message) => {
    const { data: request } = modelRequest.safeParse(message)
    if (!request) return
    const running = current?.run === request.run ? current.child : undefined
    if (request.type === 'model-job') (running ?? start(request.run)).postMessage(request.job)
    else if (running) end()
  })
}
