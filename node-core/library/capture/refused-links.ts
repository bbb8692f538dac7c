/** Share links that a site refused to the node. They reach the account's computers, where the extension can save them. */
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { type RefusedLink, refusedLink } from '../../contract/api/library/capture.ts'
import { type ChatSite, shareKey } from '../../contract/capture.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { sourceFacts } from '../../contract/library/sources.ts'
import type { ShareLink } from './share-links.ts'

const refusedLinks = defineCollection({
  name: 'capture.refused-link',
  source: 'none',
  subject: 'library',
  schema: refusedLink,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

const MAX_LINKS = 100
/** `key` is that of the conversation which the link would give. */
const keyOf = (site: ChatSite, key: string): string => `${site} ${key}`

export interface RefusedLinks {
  /** Error: `too-many-requests` if the list is full. */
  keep(account: Did, link: ShareLink, isPrivate: boolean): Promise<void>
  /** Newest first. */
  list(account: Did): Promise<RefusedLink[]>
  forget(account: Did, url: string): Promise<void>
  /** Forgets the link that gave the conversation with this key. */
  saved(account: Did, site: ChatSite, key: string): Promise<void>
}

export function createRefusedLinks(context: ContextWith<'clock' | 'problems' | 'records'>): RefusedLinks {
  async function list(account: Did): Promise<RefusedLink[]> {
    const all = await context.records(account).all(refusedLinks)
    return all.map(({ value }) => value).sort((a, b) => b.time - a.time)
  }
  async function remove(account: Did, isMeant: (key: string, link: RefusedLink) => boolean): Promise<void> {
    const records = context.records(account)
    const found = (await records.all(refusedLinks)).find(({ key, value }) => isMeant(key, value))
    if (!found) return
    await records.update((batch) => batch.delete(refusedLinks, found.key))
    context.problems.changed(account)
  }
  context.problems.derive(async (account) => {
    const sites = new Set((await list(account)).map(({ site }) => site))
    return [...sites].map((site) => ({ kind: 'link-refused', subject: sourceFacts.find(({ source }) => source === site)?.name }))
  })
  return {
    list,
    async keep(account, { site, id, url }, isPrivate) {
      await context.records(account).update(async (batch) => {
        if ((await batch.count(refusedLinks)) >= MAX_LINKS)
          throw new VivimError(
            'too-many-requests',
            `The site refused the link, and ${MAX_LINKS} refused links are waiting already.`,
          )
        batch.put(refusedLinks, keyOf(site, shareKey(id)), { site, url, private: isPrivate, time: context.clock.now() })
      })
      context.problems.changed(account)
    },
    forget: (account, url) => remove(account, (_, link) => link.url === url),
    saved: (account, site, saved) => remove(account, (key) => key === keyOf(site, saved)),
  }
}
