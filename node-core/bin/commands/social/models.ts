/** `vivim models`: the local models, which find names in a share and search by meaning. */

import { resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type Model, type ModelId, modelIds } from '../../../contract/api/models.ts'
import { errorOf, throwIfCancelled, VivimError } from '../../../contract/errors.ts'
import { type Command, command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { oneLine, truncate } from '../../cli/format.ts'
import { textUpTo } from '../../cli/values/validators.ts'
import { runningNode } from '../../client/connect.ts'

const POLL_MS = 200

interface Models extends AsyncDisposable {
  list(): Promise<Model[]>
  install(model: ModelId, from: string | undefined): Promise<unknown>
  remove(model: ModelId): Promise<unknown>
}

function modelNamed(name = ''): ModelId {
  const model = modelIds.find((id) => id === name)
  if (model) return model
  throw new VivimError('bad-request', `There is no model “${truncate(oneLine(name), 40)}”. Choose “names” or “search”.`)
}

/** A running node does the work, with its own folder and Tor. Otherwise no store is opened, so no passphrase is needed. */
async function openModels(context: Context): Promise<Models> {
  const { signal } = context
  const config = context.config()
  const node = await runningNode(config)
  if (node)
    return {
      list: async () => (await node.call('models.list', {}, signal)).items,
      install: (model, from) => node.call('models.install', { model, from }, signal),
      remove: (model) => node.call('models.remove', { model }, signal),
      [Symbol.asyncDispose]: () => node[Symbol.asyncDispose](),
    }
  const { createInstallations } = await import('../../../library/models/installation.ts')
  const { createOutbound } = await import('../../../app/network/outbound.ts')
  const { createProxies } = await import('../../../adapters/web/proxies.ts')
  const { threadEntry } = await import('../../../app/workers/entry.ts')
  const { hubClient } = createOutbound(config, createProxies(config), () => null)
  const models = createInstallations(config, threadEntry('model-process'))
  return {
    list: models.list,
    install: async (model, from) => models[model].install(from ?? hubClient),
    remove: (model) => models[model].remove(),
    [Symbol.asyncDispose]: models.stop,
  }
}

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`
const received = ({ receivedBytes, downloadBytes }: Model): string => `${megabytes(receivedBytes)} of ${megabytes(downloadBytes)}`

function describe(model: Model): string {
  const states: Record<Model['state'], string> = {
    absent: `not installed (a download of ${megabytes(model.downloadBytes)} from ${model.hub})`,
    installing: `installing (${received(model)})`,
    installed: `installed (${megabytes(model.diskBytes)})`,
    damaged: `damaged (repair it with “vivim models install ${model.id}”)`,
  }
  return `${model.id.padEnd(6)}  ${states[model.state]}`
}

export const modelCommands: readonly Command[] = [
  command({
    name: 'models install',
    summary: 'installs a model on this computer: names or search',
    words: 'MODEL',
    least: 1,
    options: {
      from: {
        type: 'string',
        value: 'FOLDER',
        takes: textUpTo(4096),
        summary: 'takes the files from a folder, without a download',
      },
    },
    examples: [
      ['models install names', 'finds more names in a share; downloads 261 MB, or resumes that'],
      ['models install search', 'searches by meaning, in any language; 220 MB'],
    ],
    more: 'No text leaves the computer. VIVIM_MODELS_DIR names the folder for models, which all accounts share.',
    async run({ words: [name], values: { from }, context }) {
      const { terminal, signal } = context
      const id = modelNamed(name)
      await using models = await openModels(context)
      const status = async () => (await models.list()).find((one) => one.id === id)
      await models.install(id, from === undefined ? undefined : resolve(from))
      const progress = terminal.progress()
      let model = await status()
      for (; model?.state === 'installing' && !signal.aborted; model = await status()) {
        const { receivedBytes: done, downloadBytes: total } = model
        const isDownloading = done > 0 && done < total
        progress.show(
          isDownloading
            ? { stage: 'Downloading', done, total, detail: received(model) }
            : { stage: 'Preparing', done, total: null },
        )
        await setTimeout(POLL_MS)
      }
      progress.end()
      throwIfCancelled(signal)
      if (model?.error) throw errorOf(model.error)
      if (model?.state !== 'installed') throw new VivimError('cancelled')
      terminal.report(model, describe(model))
      if (id === 'search') terminal.say('VIVIM indexes the library while it runs, the newest conversations first.')
      return 0
    },
  }),
  command({
    name: 'models list',
    summary: 'shows which local models are installed',
    examples: [['models list', '']],
    async run({ context }) {
      await using models = await openModels(context)
      const items = await models.list()
      if (context.terminal.json) context.terminal.printJson({ items, next: null })
      else for (const model of items) context.terminal.print(describe(model))
      return 0
    },
  }),
  command({
    name: 'models remove',
    summary: 'deletes a local model; hidden names stay hidden',
    words: 'MODEL',
    least: 1,
    examples: [['models remove names', '']],
    async run({ words: [name], context }) {
      const id = modelNamed(name)
      await using models = await openModels(context)
      await models.remove(id)
      context.terminal.report({}, 'Removed.')
      return 0
    },
  }),
]
