/** The feature that manages the local models. */
import { z } from 'zod'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import type { models } from '../../contract/api/models.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { Installations, OpenWeb } from './installation.ts'

/** By model: the user declined or removed it, so it is not offered again. */
const declined = defineCollection<boolean>({
  name: 'models.declined',
  source: 'none',
  subject: 'account',
  schema: z.boolean(),
  merge: lastWriter,
  repeated: 'preference',
})

interface ModelsDeps {
  hosting: { readonly operator: Did }
  openWeb: OpenWeb
  installations: Installations
  /** Called after the search model was installed or removed. */
  onSearchChange(isRemoved: boolean): void
}

export function createModels(
  context: ContextWith<'records'>,
  { hosting, openWeb, installations, onSearchChange }: ModelsDeps,
): Feature<typeof models> {
  const decline = (account: Did, model: string): Promise<void> =>
    context.records(account).update((batch) => batch.put(declined, model, true))
  const handlers: Handlers<typeof models> = {
    async 'models.list'(_, { account, capabilities }) {
      const mayInstall = account === hosting.operator && capabilities.includes('admin')
      const items = []
      for (const model of await installations.list()) {
        const offered = mayInstall && model.state === 'absent' && !(await context.records(account).get(declined, model.id))
        items.push({ ...model, mayInstall, offered })
      }
      return { items, next: null }
    },
    async 'models.install'({ model, from }, { caller }) {
      if (from && caller !== 'local') throw new VivimError('forbidden', 'Only the vivim command can install from a folder.')
      installations[model].install(from ?? openWeb, () => model === 'search' && onSearchChange(false))
      return await installations[model].status()
    },
    async 'models.remove'({ model }, { account }) {
      await installations[model].remove()
      await decline(account, model)
      if (model === 'search') onSearchChange(true)
      return {}
    },
    async 'models.decline'({ model }, { account }) {
      await decline(account, model)
      return {}
    },
  }
  return { handlers }
}
