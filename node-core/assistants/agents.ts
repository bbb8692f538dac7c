/** Continues conversations in other assistants, writes their brief, and sets up agent programs for the app's buttons. */
import { join } from 'node:path'
import { makeFolder } from '../adapters/durable-file.ts'
import type { ContextWith, Feature } from '../base/feature.ts'
import { api } from '../contract/api/index.ts'
import { type agents, type Continuation, type SetupPlan, setupTargets } from '../contract/api/library/agents.ts'
import type { brief } from '../contract/api/library/brief.ts'
import type { Part } from '../contract/content.ts'
import { isVivimError, VivimError } from '../contract/errors.ts'
import type { ConversationId, Cursor, Did } from '../contract/ids.ts'
import type { Call, Input } from '../contract/method.ts'
import { assistantFilter } from '../library/redaction/index.ts'
import { withoutRecalled } from '../text/recalled.ts'
import { createLock } from '../util/lock.ts'
import { writeBrief } from './brief/brief.ts'
import { continuationOf, type HistoryMessage } from './continuing/history.ts'
import { writeSession } from './continuing/new-session.ts'
import type { ApiCall } from './host.ts'

type Prepare = (typeof agents)['continuations.prepare']

export function createAgents(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'random'>,
  apiOf: (account: Did) => ApiCall,
): Feature<typeof agents & typeof brief> {
  const { config, clock, random } = context
  const exclusive = createLock()
  /** The parsers are loaded only when needed. */
  const setup = () => import('./setup/setup.ts')
  const named = (account: Did): Did | undefined => (context.accounts().length > 1 ? account : undefined)

  async function prepare(
    { id, leaf, budget, showSecrets }: Input<Prepare>,
    { account, capabilities }: Call<Prepare>,
  ): Promise<Continuation> {
    const call = apiOf(account)
    const get = (conversation: string) => call('conversations.get', { conversation: conversation as ConversationId })
    const found = await get(id).catch(async (error: unknown) => {
      if (!isVivimError(error, 'not-found') || !capabilities.includes(api['feed.save'].capability)) throw error
      // Saving checks the post's `save` permission.
      return await get((await call('feed.save', { id })).id)
    })
    const messages: HistoryMessage[] = []
    let cursor: Cursor | undefined
    do {
      const page = await call('conversations.messages', { conversation: found.id, leaf, cursor, limit: 200 })
      // A saved post starts with a message that names its author.
      const own = page.items.filter(({ key }) => !(found.extra?.['savedFrom'] && key === 'source'))
      for (const { role, parts, hidden = false, folded = false } of own)
        messages.push({ role, hidden, folded, parts: [...withoutRecalled(parts as Part[])] })
      cursor = page.next ?? undefined
    } while (cursor)
    const unnamed = found.extra?.['savedFrom'] && found.title?.startsWith('Post by ')
    const filter = assistantFilter({ showSecrets })
    const [title = ''] = await filter.excerpts([unnamed ? '' : (found.title ?? '')], async () => messages)
    return continuationOf(found.id, title, await filter.messages(messages), budget)
  }

  function ownComputer(): void {
    if (config.databaseUrl !== undefined) throw new VivimError('forbidden', 'A cluster has no agent programs.')
  }

  async function plan({ account, caller }: Call<(typeof agents)['agents.plan']>, recall: boolean): Promise<SetupPlan> {
    ownComputer()
    if (caller !== 'local' && named(account))
      throw new VivimError('forbidden', 'On a node with several accounts, run “vivim setup” on its computer.')
    const { items } = await apiOf(account)('watching.list', {})
    const { planSetup } = await import('./setup/setup-all.ts')
    return await planSetup(config, { account: named(account), recall }, new Set(items.map(({ path }) => path)))
  }

  return {
    handlers: {
      'continuations.prepare': prepare,
      async 'agents.continue'({ program, ...source }, call) {
        ownComputer()
        const history = await prepare(source, call)
        // An empty folder keeps the agent away from the user's files until they choose otherwise.
        const folder = join(config.agentFolders.home, 'VIVIM sessions')
        await makeFolder(folder)
        return await writeSession(program, history, { host: config, folder, now: clock.now(), random })
      },
      async 'agents.list'(_, { account }) {
        const { describeSetup } = await setup()
        return {
          items: await Promise.all(setupTargets.map((target) => describeSetup(config, target, { account: named(account) }))),
          next: null,
        }
      },
      async 'agents.set-up'({ target, on, recall }, { account }) {
        ownComputer()
        return await exclusive(async () => (await setup()).applySetup(config, target, on, { account: named(account), recall }))
      },
      'agents.plan': (_, call) => plan(call, true),
      async 'agents.set-up-all'({ recall }, call) {
        const { account } = call
        const { applyPlan } = await import('./setup/setup-all.ts')
        return await exclusive(async () =>
          applyPlan(config, await plan(call, recall), { account: named(account), recall }, (folder) =>
            apiOf(account)('watching.set', folder),
          ),
        )
      },
      'agents.brief': async (request, { account }) => ({ text: await writeBrief(apiOf(account), account, request) }),
    },
  }
}
