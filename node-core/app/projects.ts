/** Wires up the grouping of conversations into projects, and records the repositories that it finds. */

import type { OpenAccount } from '../base/accounts.ts'
import type { ContextWith } from '../base/feature.ts'
import { ignoreErrors } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import type { Library } from '../library/conversations/index.ts'
import { createRepositoryFinder, diskFiles } from '../library/projects/git-files.ts'
import { privateImports } from '../library/projects/private-imports.ts'
import { createProjectIndex } from '../library/projects/project-index.ts'
import { problemsOf, shownQuestions } from '../library/projects/views.ts'
import type { StoreWith } from './storage/store.ts'

/** An import commits many times a second, and its folders are looked up together. */
const BATCH_MS = 1000

export type ProjectsContext = ContextWith<
  'accountOf' | 'after' | 'config' | 'keysOf' | 'onCommit' | 'problems' | 'reader' | 'records' | 'scheduler'
>

export function createProjectGrouping(context: ProjectsContext, store: StoreWith<'accountAt' | 'first'>, library: () => Library) {
  const { home } = context.config.agentFolders
  const scheduler = context.scheduler.scope('grouping conversations into projects')
  const findRepository = createRepositoryFinder({ files: diskFiles, home, after: context.after })
  // The disk belongs to the node's operator. In a cluster it belongs to no account.
  const finderFor = (account: Did) => (account === store.first.did && !context.config.databaseUrl ? findRepository : undefined)
  const index = createProjectIndex(context, {
    library,
    accountAt: store.accountAt,
    home,
    finderFor,
    onFound: saveSoon,
    onQuestionsChanged: context.problems.changed,
  })
  context.problems.derive(async (did) => {
    const { id } = context.accountOf(did)
    return problemsOf(await shownQuestions(context.reader, id, await index.groups(id)))
  })
  const waiting = new Set<number>()

  async function save(account: number): Promise<void> {
    // Without room or the right to write, what was found is used until the node stops, and found again later.
    if (waiting.delete(account))
      await index.save(account).catch(ignoreErrors('forbidden', 'quota-exceeded', 'storage-full', 'unavailable'))
  }
  function saveSoon(account: number): void {
    waiting.add(account)
    scheduler.soon(String(account), BATCH_MS, () => save(account))
  }
  context.onCommit((account, contentOnly) => {
    if (contentOnly && account === store.first.id) saveSoon(account)
  })

  return {
    index,
    home,
    finderFor,
    privateImports: privateImports(context),
    openAccount: ({ id }: OpenAccount) => index.open(id),
    closeAccount({ id }: OpenAccount): void {
      waiting.delete(id)
      index.release(id)
    },
    /** A command that imports without a running node ends before the scheduler would run. */
    async stop(): Promise<void> {
      await scheduler.stop()
      for (const account of [...waiting]) await save(account)
    },
  }
}
