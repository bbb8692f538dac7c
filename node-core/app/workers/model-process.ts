/** The process that converts or runs the local models. It loads each on first use. Ending it frees their memory. */
import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import { writeAndRename } from '../../adapters/durable-file.ts'
import type { ModelId } from '../../contract/api/models.ts'
import { folderError, modelFiles, readChecked, sizeOf } from '../../library/models/files.ts'
import type { ModelJob } from '../../library/models/installation.ts'
import { collect } from '../../util/collect-garbage.ts'
import { answerJobs } from '../../util/job-worker.ts'

/** `from` holds the published files, or is a copy of an installed model. */
async function install(model: ModelId, from: string, folder: string): Promise<void> {
  const { published, installed } = modelFiles[model]
  const isCopy = (await sizeOf(from, published.weights)) === undefined && (await sizeOf(from, installed.graph)) !== undefined
  const { convert } = await import('../../library/models/convert.ts')
  const converted = isCopy
    ? {}
    : convert(model, await readChecked(from, published.tokenizer), await readChecked(from, published.weights))
  for (const [key, file] of Object.entries(installed)) {
    const path = join(folder, file.name)
    await writeAndRename(`${path}.new`, [converted[key] ?? (await readChecked(from, file))], 'w', async () => path)
    // The files are public, and a server may run as another user than its operator.
    await chmod(path, 0o644)
    await readChecked(folder, file)
  }
}

type Loaded = (text: string) => Promise<unknown>
const runtime = () => import('../../library/models/runtime.ts')
const loaders: Record<ModelId, (folder: string) => Promise<Loaded>> = {
  async names(folder) {
    const { installed } = modelFiles.names
    const [graph, vocabulary] = [await readChecked(folder, installed.graph), await readChecked(folder, installed.vocabulary)]
    const { loadNameModel } = await import('../../library/redaction/model/inference.ts')
    return await loadNameModel(await (await runtime()).openGraph(graph), vocabulary)
  },
  search: async (folder) => await (await import('../../library/models/embedding.ts')).loadSearchModel(folder),
}
const loaded: Partial<Record<ModelId, Loaded>> = {}

async function work(job: ModelJob): Promise<unknown> {
  if (job === 'self-test') return await (await runtime()).checkRuntime()
  const { model, folder } = job
  if ('installFrom' in job) return await install(model, job.installFrom, folder)
  if (!loaded[model]) {
    loaded[model] = await loaders[model](folder)
    // The runtime has copied the graph.
    collect()
  }
  return await loaded[model](job.text)
}

answerJobs((job: ModelJob) =>
  work(job).catch((error: unknown) => {
    throw error instanceof Error && 'syscall' in error ? folderError(error) : error
  }),
)
