/**
 * A share link has an id of its own and no files, so its chat is stored apart from the same chat in an account export. Once the
 * library has both, the link's copy is archived. Deleting it would lose its notes, and the chat itself if the export is undone.
 */
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import type { Api } from '../../contract/api/index.ts'
import { type ChatSite, chatSites, isShareKey } from '../../contract/capture.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { ConversationId, Did, ImportId, MessageId } from '../../contract/ids.ts'
import type { Output } from '../../contract/method.ts'

export type OwnerCall = <Name extends keyof Api>(name: Name, input: z.input<Api[Name]['input']>) => Promise<Output<Api[Name]>>

/** The copies whose chat no export has brought yet, by the conversation's id. */
const linkCopies = defineCollection({
  name: 'capture.link-copy',
  source: 'none',
  subject: 'library',
  schema: z.object({ site: z.enum(chatSites), time: z.number() }),
  merge: lastWriter,
})

/** Each costs a search after every import from its site. */
const MAX_COPIES = 200
const MAX_CANDIDATES = 20
const SEARCHED_WORDS = 12

/** The prompts and answers of one path, without files and spacing, which a link and an export give differently. */
async function saidIn(call: OwnerCall, conversation: ConversationId, leaf?: MessageId): Promise<string[]> {
  const said: string[] = []
  let isShown = true
  let cursor: Output<Api['conversations.units']>['next'] = null
  do {
    const page: Output<Api['conversations.units']> = await call('conversations.units', {
      conversation,
      leaf,
      cursor: cursor ?? undefined,
    })
    for (const { first, hidden, folded, role, kind, file, text } of page.items) {
      if (first) isShown = !hidden && !folded && (role === 'user' || role === 'assistant')
      const isStep = ['reasoning', 'tool-call', 'tool-result', 'unknown'].includes(kind)
      if (isShown && !isStep && !file && text.trim()) said.push(text.trim().replace(/\s+/g, ' '))
    }
    cursor = page.next
  } while (cursor)
  return said
}

/** Whether another conversation of the site, which is not from a link, starts with all that the copy says. */
async function hasOriginal(call: OwnerCall, copy: Output<Api['conversations.get']>): Promise<boolean> {
  const said = await saidIn(call, copy.id)
  // The longest text is the least likely to be in other chats. The last one would find the branch, but may be a greeting.
  const longest = said.reduce((best, text) => (text.length > best.length ? text : best), '')
  const words = longest.toLowerCase().match(/[\p{L}\p{M}\d]{1,40}(?![\p{L}\p{M}\d])/gu) ?? []
  if (words.length === 0) return false
  const q = words.slice(0, SEARCHED_WORDS).join(' ')
  const { items } = await call('search.find', { q, source: [copy.source], kind: ['message'], limit: MAX_CANDIDATES })
  for (const { conversation, message } of items) {
    if (!conversation || conversation.id === copy.id) continue
    const other = await call('conversations.get', { conversation: conversation.id })
    // The copy stays in view if only it is private, or if the other is out of view.
    if (isShareKey(other.key) || other.archived || (copy.private && !other.private)) continue
    const theirs = await saidIn(call, other.id, message)
    if (said.every((text, at) => text === theirs[at])) return true
  }
  return false
}

export interface LinkCopies {
  add(account: Did, id: ConversationId, site: ChatSite): Promise<void>
  /** Archives the copies that this import has made superfluous. */
  archiveAfter(account: Did, run: ImportId): Promise<void>
}

export function createLinkCopies(context: ContextWith<'clock' | 'records'>, ownerCall: (account: Did) => OwnerCall): LinkCopies {
  return {
    async add(account, id, site) {
      await context.records(account).update(async (batch) => {
        const newestFirst = (await batch.all(linkCopies)).sort((a, b) => b.value.time - a.value.time)
        for (const { key } of newestFirst.slice(MAX_COPIES - 1)) batch.delete(linkCopies, key)
        batch.put(linkCopies, id, { site, time: context.clock.now() })
      })
    },
    async archiveAfter(account, run) {
      const records = context.records(account)
      if (await records.isEmpty(linkCopies)) return
      const call = ownerCall(account)
      for (const [site, copies] of Map.groupBy(await records.all(linkCopies), ({ value }) => value.site)) {
        if ((await call('conversations.list', { import: run, source: [site], limit: 1 })).items.length === 0) continue
        for (const { key } of copies) {
          const copy = await call('conversations.get', { conversation: key as ConversationId }).catch(ignoreErrors('not-found'))
          // The user's own choice to archive it, or to bring it back, stands.
          if (copy && !copy.edited.archived) {
            if (!(await hasOriginal(call, copy))) continue
            await call('conversations.edit', { conversation: copy.id, archived: true })
          }
          await records.update((batch) => batch.delete(linkCopies, key))
        }
      }
    },
  }
}
