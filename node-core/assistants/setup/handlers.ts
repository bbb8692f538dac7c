/** Sets up agent programs, for the app's buttons and `vivim setup`. */
import type { ContextWith } from '../../base/feature.ts'
import { type agents, type SetupPlan, setupTargets } from '../../contract/api/library/agents.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Call, Handlers } from '../../contract/method.ts'
import { createLock } from '../../util/lock.ts'
import { type ApiCall, assertOwnComputer } from '../host.ts'

export function setupHandlers(
  context: ContextWith<'accounts' | 'config'>,
  apiOf: (account: Did) => ApiCall,
): Omit<Handlers<typeof agents>, 'continuations.prepare' | 'agents.continue'> {
  const { config } = context
  const exclusive = createLock()
  /** The parsers are loaded only when needed. */
  const setup = () => import('./setup.ts')
  const named = (account: Did): Did | undefined => (context.accounts().length > 1 ? account : undefined)

  async function plan({ account, caller }: Call<(typeof agents)['agents.plan']>, recall: boolean): Promise<SetupPlan> {
    assertOwnComputer(config)
    if (caller !== 'local' && named(account))
      throw new VivimError('forbidden', 'On a node with several accounts, run “vivim setup” on its computer.')
    const { items } = await apiOf(account)('watching.list', {})
    const { planSetup } = await import('./setup-all.ts')
    return await planSetup(config, { account: named(account), recall }, new Set(items.map(({ path }) => path)))
  }

  return {
    async 'agents.list'(_, { account }) {
      const { describeSetup } = await setup()
      return {
        items: await Promise.all(setupTargets.map((target) => describeSetup(config, target, { account: named(account) }))),
        next: null,
      }
    },
    async 'agents.set-up'({ target, on, recall, reads }, { account }) {
      assertOwnComputer(config)
      return await exclusive(async () =>
        (await setup()).applySetup(config, target, on, { account: named(account), recall, reads }),
      )
    },
    'agents.plan': (_, call) => plan(call, true),
    async 'agents.set-up-all'({ recall, reads, ...parts }, call) {
      const { account } = call
      const { applyPlan } = await import('./setup-all.ts')
      return await exclusive(async () =>
        applyPlan(config, await plan(call, recall), { account: named(account), recall, reads, ...parts }, (folder) =>
          apiOf(account)('watching.set', folder),
        ),
      )
    },
  }
}
