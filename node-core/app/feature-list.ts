/** Declares features, and creates them in order. A feature can use only those before it, so there are no cycles. */
import type { FeatureContext, FeatureHooks } from '../base/feature.ts'
import type { CleanupStack } from './cleanup.ts'

export interface Declaration<Services = never, Created = FeatureHooks> {
  /**
   * The calls open to a hosted user: resources (`feed`) whose account-scoped methods touch only the caller's own data, and single
   * methods (`status.get`). Everything else is for the operator.
   */
  readonly hosted?: readonly string[]
  create(context: FeatureContext, services: Services): Created | Promise<Created>
}

interface Built<Services, Handlers> {
  readonly services: Services
  readonly handlers: Handlers
}
interface CoreServices {
  readonly closing: CleanupStack
  /** Receives every feature and its tasks, in order of creation. */
  readonly hooks: FeatureHooks[]
}
type HandlersOf<Created> = Created extends { handlers: infer Handlers } ? Handlers : unknown

export interface FeatureList<Core, Services, Handlers> {
  readonly declarations: readonly Declaration[]
  add<Name extends string, Created extends FeatureHooks & object>(
    name: Name,
    declaration: Declaration<Services, Created>,
  ): FeatureList<Core, Services & Readonly<Record<Name, Created>>, Handlers & HandlersOf<Created>>
  /** A later feature's handler replaces an earlier one of the same name. */
  create(context: FeatureContext, core: Core): Promise<Built<Services, Handlers>>
}

export const featureList = <Core extends CoreServices>(): FeatureList<Core, Core, unknown> =>
  listOf([], async (_context, core) => ({ services: core, handlers: {} }))

function listOf<Core extends CoreServices, Services, Handlers>(
  declarations: readonly Declaration[],
  create: FeatureList<Core, Services, Handlers>['create'],
): FeatureList<Core, Services, Handlers> {
  return {
    declarations,
    create,
    add<Name extends string, Created extends FeatureHooks & object>(name: Name, declaration: Declaration<Services, Created>) {
      return listOf([...declarations, declaration], async (context, core: Core) => {
        const earlier = await create(context, core)
        const feature = await declaration.create(context, earlier.services)
        for (const part of [feature, ...(feature.tasks ?? [])]) {
          core.hooks.push(part)
          core.closing.push(async () => await part.stop?.())
        }
        const handlers = 'handlers' in feature ? (feature.handlers as object) : {}
        return {
          services: { ...earlier.services, ...({ [name]: feature } as Record<Name, Created>) },
          handlers: Object.assign(earlier.handlers as object, handlers) as Handlers & HandlersOf<Created>,
        }
      })
    },
  }
}
