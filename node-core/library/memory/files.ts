/** Keeps the agents' memory files on this computer in its owner's library, once the owner has agreed. It never writes to them. */
import type { OpenAccount } from '../../base/accounts.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { MemoryFiles } from '../../contract/api/library/memory.ts'
import { MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createLock } from '../../util/lock.ts'
import type { Library } from '../conversations/index.ts'
import type { FindRepository, Groups } from '../projects/index.ts'
import { type AgentFolder, findMemoryFiles } from './places.ts'
import { type Outcome, type StoreContext, storeFile } from './store-file.ts'

export type FilesContext = StoreContext & ContextWith<'accounts' | 'after' | 'scheduler' | 'storage'>
export interface FilesDeps {
  library: Library
  groupsOf(account: number): Promise<Groups>
  /** Undefined for an account that does not own this computer. */
  finderFor(account: Did): FindRepository | undefined
  agentFolders(): Promise<AgentFolder[]>
}

const READ_EVERY_MS = 10 * MINUTE
/** An agent waits no longer than this for new files. */
const CATCH_UP_MS = 500
const MAX_FILES = 2000
const MAX_NAMED = { found: 20, skipped: 100 }

export function createMemoryFiles(context: FilesContext, { library, groupsOf, finderFor, agentFolders }: FilesDeps) {
  const scheduler = context.scheduler.scope('keeping the agents’ memory files')
  /** By the node's id, so that a backup does not answer for another computer. */
  const answers = createCache<{ on: boolean; time: number }>(context, {
    name: 'memory.files',
    source: 'none',
    subject: 'library',
    time: ({ time }) => time,
    limits: () => ({ items: 20, bytes: 1 << 16 }),
  })
  const exclusive = createLock()
  /** The last reading's outcomes by path. A file whose size and time are unchanged is not opened again. */
  let outcomes = new Map<string, Outcome & { state: string }>()

  async function stateOf(account: Did): Promise<MemoryFiles['state']> {
    if (!finderFor(account)) return 'unavailable'
    const answer = await answers.get(account, context.instance.did)
    return answer ? (answer.on ? 'on' : 'off') : 'unasked'
  }

  async function find(account: OpenAccount) {
    const { projects } = await groupsOf(account.id)
    const folders = projects
      .values()
      .flatMap((one) => [...one.folders, ...one.repositories.flatMap(({ folder }) => folder ?? [])])
    return findMemoryFiles(await agentFolders(), [...new Set(folders)])
  }

  const read = (account: OpenAccount, isAsked = false): Promise<void> =>
    exclusive(async () => {
      const findRepository = finderFor(account.did)
      if (!findRepository || (await stateOf(account.did)) !== 'on') return
      const latest: typeof outcomes = new Map()
      for await (const file of await find(account)) {
        if (scheduler.signal.aborted) return
        const [state, before] = [`${file.size} ${file.modified}`, outcomes.get(file.path)]
        if (latest.size === MAX_FILES) {
          latest.set(file.path, { state: '', skipped: 'too-many' })
          break
        }
        const isDue = isAsked || before?.skipped === 'unreadable' || context.clock.now() >= (before?.until ?? Infinity)
        const isKnown = before?.state === state && !isDue
        latest.set(
          file.path,
          isKnown ? before : { state, ...(await storeFile(context, { library, account, findRepository, isAsked }, file)) },
        )
      }
      outcomes = latest
    })

  /** Without room or the right to write, the next reading tries again. */
  const readInBackground = (account: OpenAccount): Promise<unknown> =>
    read(account).catch(ignoreErrors('forbidden', 'quota-exceeded', 'storage-full', 'unavailable'))

  async function describe(did: Did): Promise<MemoryFiles> {
    const state = await stateOf(did)
    const found: string[] = []
    if (state === 'unasked')
      for await (const { path } of await find(context.accountOf(did))) if (found.push(path) === MAX_NAMED.found) break
    const skipped = state === 'on' ? [...outcomes].flatMap(([path, { skipped: reason }]) => (reason ? { path, reason } : [])) : []
    return { state, found, skipped: skipped.slice(0, MAX_NAMED.skipped) }
  }

  function begin(): void {
    scheduler.repeat('all', { everyMs: READ_EVERY_MS }, async () => {
      for (const account of context.accounts()) await readInBackground(account)
    })
  }

  return {
    describe,
    async keep(did: Did, on: boolean): Promise<MemoryFiles> {
      if (!finderFor(did)) throw new VivimError('forbidden', 'The agents on the node’s computer belong to its owner.')
      await answers.put(did, context.instance.did, { on, time: context.clock.now() })
      await read(context.accountOf(did), true)
      return await describe(did)
    },
    /** Stores new files before an agent reads, for a moment at most. */
    async catchUp(did: Did): Promise<void> {
      if ((await stateOf(did)) !== 'on') return
      scheduler.run('asked', () => readInBackground(context.accountOf(did)))
      const { promise: late, resolve } = Promise.withResolvers<void>()
      await Promise.race([scheduler.idle(), late]).finally(context.after(CATCH_UP_MS, resolve))
    },
    hooks: { start: begin, startOffline: begin, stop: () => scheduler.stop() },
  }
}
