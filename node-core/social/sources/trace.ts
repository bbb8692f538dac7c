/** Finds the sources of the copies that releases up to 0.8.0 made. It runs once on each computer, and erases nothing. */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { copiesIn } from '../../base/sources/index.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PostContent } from '../../contract/social/post.ts'
import type { OwnerCall } from '../../library/capture/index.ts'
import { savedCopies, traceSavedPost } from '../feed/index.ts'
import { messageRecords } from '../messages/index.ts'
import { STAND_IN } from '../sharing/index.ts'

/** Fewer words could be in any conversation. */
const LEAST_WORDS = 6
const MOST_WORDS = 12
const MAX_SOURCES = 20

/** The conversations that have the longest unredacted passage of `content`. Undefined if none has it, or too many. */
async function sourcesOf(call: OwnerCall, { units }: PostContent): Promise<string[] | undefined> {
  const passages = units.flatMap(({ text }) => text.split(STAND_IN)).map((text) => text.match(/[\p{L}\p{M}\d]+/gu) ?? [])
  const words = passages.reduce((longest, one) => (one.length > longest.length ? one : longest), []).slice(0, MOST_WORDS)
  if (words.length < LEAST_WORDS) return undefined
  const { items, next } = await call('search.find', { q: `"${words.join(' ')}"`, perConversation: true, limit: MAX_SOURCES })
  const found = items.flatMap(({ conversation }) => conversation?.id ?? [])
  return found.length > 0 && !next ? found : undefined
}

export function createTracing(
  context: ContextWith<'clock' | 'records' | 'scheduler' | 'storage'>,
  { ownerCall, traceLinkCopies }: { ownerCall(account: Did): OwnerCall; traceLinkCopies(account: Did): Promise<void> },
): FeatureHooks {
  const tasks = context.scheduler.scope('finding the sources of copies')
  const finished = createCache<true>(context, {
    name: 'sources.traced',
    source: 'none',
    subject: 'none',
    time: () => 0,
    limits: () => ({ items: 1, bytes: Infinity }),
  })

  async function trace(account: Did): Promise<void> {
    if (await finished.get(account, '')) return
    const records = context.records(account)
    await records.assertRebuilt()
    await traceLinkCopies(account)
    for (const { post, conversation } of await savedCopies(records))
      await records.update((batch) => traceSavedPost(batch, post, conversation))
    for (const { key, sources: known } of await copiesIn(context, account, messageRecords)) {
      const shared = known ? undefined : (await records.get(messageRecords, key))?.shared
      const sources = shared && (await sourcesOf(ownerCall(account), shared).catch(ignoreErrors('bad-request')))
      if (sources)
        await records.update(async (batch) => {
          const message = await batch.get(messageRecords, key)
          if (message?.shared) batch.put(messageRecords, key, { ...message, sources })
        })
    }
    await finished.put(account, '', true)
  }

  return {
    // After one of these errors, the next start tries again.
    openAccount: ({ did }) =>
      tasks.run(did, () => trace(did).catch(ignoreErrors('forbidden', 'quota-exceeded', 'storage-full', 'event-revoked'))),
    closeAccount: ({ did }) => tasks.cancel(did),
    stop: tasks.stop,
  }
}
