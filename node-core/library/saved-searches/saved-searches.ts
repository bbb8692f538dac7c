/** Handlers for `contract/api/library/saved-searches.ts`, and the background work of the searches that keep chats private. */
import type { OpenAccount } from '../../base/accounts.ts'
import type { ContextWith } from '../../base/feature.ts'
import { encodable, type RecordBatch } from '../../base/records/index.ts'
import { isPlainSearch, MAX_SAVED_SEARCHES, savedFields, type savedSearches } from '../../contract/api/library/saved-searches.ts'
import type { snippets } from '../../contract/api/library/snippets.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { UserProblem } from '../../contract/problem-kinds.ts'
import { isOlderVersion } from '../../contract/versions.ts'
import { createKeepPrivate, type KeepPrivateDeps } from './keep-private.ts'
import { type Saved, savedSearchRecords } from './records.ts'
import { withExemptSnippets } from './snippets.ts'

type Context = ContextWith<
  'accountOf' | 'accounts' | 'keysOf' | 'onCommit' | 'problems' | 'random' | 'reader' | 'records' | 'scheduler'
>
interface OtherComputer {
  name: string
  version?: string | undefined
  isHeard: boolean
}

/** An import commits many times a second, and its matches are stored together. */
const BATCH_MS = 1000
/** Every pre-release of 0.11.0 comes after this version. */
const FIRST_VERSION = '0.11.0-0'

function checked(search: Saved): Saved {
  if (search.keepsPrivate && !isPlainSearch(search))
    throw new VivimError('bad-request', 'Only a search of words and phrases, without filters, can keep chats private.')
  return search
}

export function createSavedSearches(context: Context, deps: KeepPrivateDeps & { snippets: Handlers<typeof snippets> }) {
  const { accountOf, records } = context
  const scheduler = context.scheduler.scope('keeping matching chats private')
  const { newlyPrivate, hasAny, store } = createKeepPrivate(context, deps)
  const waiting = new Set<OpenAccount>()

  async function storeWaiting(account: OpenAccount): Promise<void> {
    // Without room or the right to write, each scope still closes the matches.
    if (waiting.delete(account))
      await store(account).catch(ignoreErrors('forbidden', 'quota-exceeded', 'storage-full', 'unavailable'))
  }
  function storeSoon(account: OpenAccount): void {
    waiting.add(account)
    scheduler.soon(String(account.id), BATCH_MS, () => storeWaiting(account))
  }
  context.onCommit((id, contentOnly, changed) => {
    const account = context.accounts().find((one) => one.id === id)
    const isAboutOthers = !contentOnly && changed?.every(({ collection }) => collection !== savedSearchRecords.name)
    if (account && !isAboutOthers) storeSoon(account)
  })

  /** The matches are stored before and after, so that a rule that ends reopens nothing, and one that starts has taken effect. */
  async function change<T>(account: Did, write: (batch: RecordBatch) => Promise<T>): Promise<T> {
    await store(accountOf(account))
    const result = await records(account).update(write)
    context.problems.changed(account)
    await store(accountOf(account))
    return result
  }

  const handlers: Handlers<typeof savedSearches> = {
    async 'saved-searches.list'(_, { account }) {
      const items = (await records(account).all(savedSearchRecords)).map(({ key, value }) => ({ id: key, ...value }))
      return { items: items.sort((a, b) => a.name.localeCompare(b.name) || (a.id < b.id ? -1 : 1)), next: null }
    },
    'saved-searches.save'(input, { account }) {
      const given = checked(savedFields.parse(encodable(input)))
      const name = context
        .keysOf(accountOf(account).id)
        .keyed('record', Buffer.from(JSON.stringify([savedSearchRecords.name, given.q, given.filters ?? {}])))
      const id = toBase32(name.subarray(0, 16))
      return change(account, async (batch) => {
        const before = await batch.get(savedSearchRecords, id)
        if (!before && (await batch.all(savedSearchRecords)).length >= MAX_SAVED_SEARCHES)
          throw new VivimError('too-large', `You can keep ${MAX_SAVED_SEARCHES} searches. Delete one first.`)
        const search = { ...given, keepsPrivate: given.keepsPrivate || before?.keepsPrivate === true }
        batch.put(savedSearchRecords, id, search)
        return { id, ...search }
      })
    },
    'saved-searches.update': ({ search: id, name, keepsPrivate }, { account }) =>
      change(account, async (batch) => {
        const before = await batch.get(savedSearchRecords, id)
        if (!before) throw new VivimError('not-found')
        const search = checked({ ...before, name: name ?? before.name, keepsPrivate: keepsPrivate ?? before.keepsPrivate })
        batch.put(savedSearchRecords, id, search)
        return { id, ...search }
      }),
    'saved-searches.delete': ({ search: id }, { account }) =>
      change(account, async (batch) => {
        if (!(await batch.get(savedSearchRecords, id))) throw new VivimError('not-found')
        batch.delete(savedSearchRecords, id)
        return {}
      }),
  }

  return {
    handlers: { ...handlers, ...withExemptSnippets(context, deps.snippets) },
    newlyPrivate,
    /** The other computers that are known to ignore the searches that keep chats private. Releases up to 0.9.0 state no version. */
    async ignoredBy(account: Did, computers: () => Promise<OtherComputer[]>): Promise<UserProblem[]> {
      if (!(await hasAny(account).catch(ignoreErrors('unavailable')))) return []
      return (await computers())
        .filter(({ version, isHeard }) => (version ? isOlderVersion(version, FIRST_VERSION) : isHeard))
        .map(({ name }) => ({ kind: 'private-search-ignored', subject: name }))
    },
    start: (): void => context.accounts().forEach(storeSoon),
    closeAccount(account: OpenAccount): void {
      for (const one of waiting) if (one.id === account.id) waiting.delete(one)
    },
    /** A command that imports without a running node ends before the scheduler would run. */
    async stop(): Promise<void> {
      await scheduler.stop()
      for (const account of [...waiting]) await storeWaiting(account)
    },
  }
}
