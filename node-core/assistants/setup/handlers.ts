/** Sets up agent programs, for the app's buttons and `vivim setup`. */
import { makeFolder } from '../../adapters/durable-file.ts'
import type { ContextWith } from '../../base/feature.ts'
import { type agents, type Setup, type SetupPlan, setupTargets } from '../../contract/api/library/agents.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Call, Handlers } from '../../contract/method.ts'
import { createLock } from '../../util/lock.ts'
import { type ApiCall, assertOwnComputer, type OnAccess } from '../host.ts'
import { listFolder, type OtherFolder, otherFolders, recogniseFolder, sessionsOf } from './other-folders.ts'

type PlanCall = Call<(typeof agents)['agents.plan']>

export function setupHandlers(
  context: ContextWith<'accounts' | 'config'>,
  apiOf: (account: Did) => ApiCall,
  onAccess: OnAccess,
): Omit<Handlers<typeof agents>, `continuations.${string}` | 'agents.continue'> {
  const { config } = context
  const exclusive = createLock()
  /** The parsers are loaded only when needed. */
  const setup = () => import('./setup.ts')
  const named = (account: Did): Did | undefined => (context.accounts().length > 1 ? account : undefined)

  const install = async () => (await import('./installed-copy.ts')).installCopy(config)

  /** The computer's sessions belong to its owner. */
  function assertOwner({ account, caller }: PlanCall): void {
    assertOwnComputer(config)
    if (caller !== 'local' && named(account))
      throw new VivimError('forbidden', 'On a node with several accounts, run “vivim setup” on its computer.')
  }

  /** Skips a setup that is limited to tags or projects, because the node learns those limits only from its first call. */
  async function reportAccess(account: Did, { reads, limited }: Setup): Promise<void> {
    if (reads && !limited) await onAccess(account, { reads })
  }

  async function plan(call: PlanCall, recall: boolean): Promise<SetupPlan> {
    assertOwner(call)
    const { account } = call
    const { items } = await apiOf(account)('watching.list', {})
    const { planSetup } = await import('./setup-all.ts')
    return await planSetup(config, { account: named(account), recall }, new Set(items.map(({ path }) => path)))
  }

  return {
    async 'agents.list'(_, { account }) {
      const { describeSetup, describeOthers } = await setup()
      const given = { account: named(account) }
      const items = await Promise.all(setupTargets.map((target) => describeSetup(config, target, given)))
      return { items, others: await describeOthers(config, given), next: null }
    },
    async 'agents.set-up'({ target, on, ...given }, { account }) {
      assertOwnComputer(config)
      const isListed = (one: OtherFolder): boolean => one.target === target && one.folder === given.folder
      if (given.folder !== undefined && !(await otherFolders(config)).some(isListed))
        throw new VivimError('bad-request', 'Add that folder first.')
      return await exclusive(async () => {
        if (on) await install()
        const result = await (await setup()).applySetup(config, target, on, { ...given, account: named(account) })
        if (on) await reportAccess(account, result)
        return result
      })
    },
    async 'agents.set-folder'({ path, on }, call) {
      assertOwner(call)
      const { applySetup, describeSetup } = await setup()
      return await exclusive(async () => {
        const other = (await otherFolders(config)).find(({ folder }) => folder === path) ?? recogniseFolder(config, path)
        if (on) {
          await makeFolder(sessionsOf(other))
          await apiOf(call.account)('watching.set', { path: sessionsOf(other), kind: 'sessions', given: true }).catch((error) => {
            if (!isVivimError(error, 'already-there')) throw error
          })
        }
        const result = on
          ? await describeSetup(config, other.target, other)
          : await applySetup(config, other.target, false, other)
        await listFolder(config, other, on)
        return result
      })
    },
    'agents.plan': (_, call) => plan(call, true),
    async 'agents.set-up-all'({ recall, reads, ...parts }, call) {
      const { account } = call
      const { applyPlan } = await import('./setup-all.ts')
      return await exclusive(async () => {
        const planned = await plan(call, recall)
        if (parts.programs && planned.programs.length > 0) await install()
        const result = await applyPlan(config, planned, { account: named(account), recall, reads, ...parts }, (folder) =>
          apiOf(account)('watching.set', folder),
        )
        for (const program of result.programs) await reportAccess(account, program)
        return result
      })
    },
  }
}
