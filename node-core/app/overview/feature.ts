/** Handlers for `contract/api/overview.ts`. */
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { Api } from '../../contract/api/index.ts'
import { decoded, type Handlers } from '../../contract/method.ts'
import { summarize } from '../../operations/overview/summary.ts'
import { createFacts, type FactDeps } from './facts.ts'
import { type LinkDeps, readLinks } from './links.ts'

type OverviewDeps = FactDeps & LinkDeps & { readonly handlers: Pick<Handlers<Api>, 'network.check'> }

export function createOverview(
  context: ContextWith<'clock' | 'config' | 'host' | 'records' | 'storage'>,
  deps: OverviewDeps,
): Feature<Pick<Api, 'network.check' | 'overview.get' | 'overview.links'>> {
  const facts = createFacts(context, deps)
  return {
    handlers: {
      'overview.get': async (_, call) => summarize(await facts.read(call)),
      'overview.links': (_, call) => readLinks(context, deps, call),
      async 'network.check'(input, call) {
        const report = decoded(await deps.handlers['network.check'](input, call))
        for (const check of report.checks) facts.checked(check)
        return report
      },
    },
  }
}
