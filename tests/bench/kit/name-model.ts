/** What the name model costs a running node: the wait for the rules' result, the whole preview, and memory after unloading. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import type { ModelWait } from '../../../node-core/contract/api/models.ts'
import { modelFiles, readChecked } from '../../../node-core/library/models/files.ts'
import { openGraph } from '../../../node-core/library/models/runtime.ts'
import { loadNameModel } from '../../../node-core/library/redaction/model/inference.ts'
import { passagesOf } from '../../../node-core/library/redaction/prose.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { median, rounded } from './figures.ts'

const targets = { rulesResult: 1.1, wholePreview: 1.3, extraMegabytes: 20 }
/** The model's process and the threads end after 30 seconds, and the node then collects its garbage. */
const UNTIL_IDLE_MS = 60_000
const QUICK_PREVIEWS = 30

/** About 500 words, which differ for each round. */
const textOf = (round: number): string =>
  Array.from(
    { length: 25 },
    (_, line) =>
      `On day ${round * 25 + line} i asked tendai whether the keys were still with Grace Okafor, and she said that they were.`,
  ).join('\n')

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const started = performance.now()
  await work()
  return performance.now() - started
}

/** The resident memory of a process and its children. */
function megabytesOf(pid: number | undefined): number {
  const rows = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,rss='], { encoding: 'utf8' }).trim().split('\n')
  return rows
    .map((row) => row.trim().split(/\s+/).map(Number))
    .reduce((sum, [id, parent, kilobytes = 0]) => sum + (id === pid || parent === pid ? kilobytes / 1024 : 0), 0)
}

async function startNode(cleanup: AsyncDisposableStack, modelsDir?: string) {
  const machine = cleanup.use(await newMachine())
  await changeSettings(machine.data, { modelsDir })
  const { child } = await machine.serve()
  const { call } = socketClient(socketOf(machine), undefined)
  return {
    megabytes: () => megabytesOf(child.pid),
    async previewOf(text: string) {
      const items = [(await call('library.capture', { title: 'Keys', text })).id]
      return (nameModel: ModelWait) => timeOf(() => call('shares.preview', { items, title: '', nameModel }))
    },
  }
}

export async function measureNameModel(modelsDir: string, rounds: number) {
  await using cleanup = new AsyncDisposableStack()
  const [plain, withModel] = [await startNode(cleanup), await startNode(cleanup, modelsDir)]
  const folder = join(modelsDir, 'names')
  const { graph, vocabulary } = modelFiles.names.installed
  const infer = await loadNameModel(await openGraph(await readChecked(folder, graph)), await readChecked(folder, vocabulary))
  const quick: number[] = []
  const whole: number[] = []
  for (let round = 0; round <= rounds; round++) {
    const text = textOf(round)
    const [without, preview] = [await plain.previewOf(text), await withModel.previewOf(text)]
    for (let count = 0; count < QUICK_PREVIEWS; count++) quick.push((await preview('skip')) / (await without('skip')))
    const bare = await timeOf(async () => {
      for (const passage of passagesOf([{ text }])) await infer(passage)
    })
    whole.push((await preview('wait')) / bare)
  }
  await setTimeout(UNTIL_IDLE_MS)
  const rulesResult = rounded(median(quick))
  // The first round also loads the model.
  const wholePreview = rounded(median(whole.slice(1)))
  const extraMegabytes = rounded(withModel.megabytes() - plain.megabytes())
  const ok =
    rulesResult <= targets.rulesResult && wholePreview <= targets.wholePreview && extraMegabytes <= targets.extraMegabytes
  return { rulesResult, wholePreview, withLoading: rounded(whole[0] ?? 0), extraMegabytes, targets, ok }
}
