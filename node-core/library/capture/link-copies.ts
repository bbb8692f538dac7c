/**
 * A share link has an id of its own and no files, so its chat is stored apart from the same chat in an account export. Once the
 * library has both, the link's copy names its original, and is archived. Deleting it would lose its notes, and the chat itself if the
 * export is undone.
 */
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import type { Api } from '../../contract/api/index.ts'
import { type ChatSite, chatSites, isShareKey, linkSiteOf } from '../../contract/capture.ts'
import { sources } from '../../contract/content.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { type ConversationId, type Did, type ImportId, type MessageId, toBase32 } from '../../contract/ids.ts'
import { uploadOf } from '../../contract/library/uploads.ts'
import type { Output } from '../../contract/method.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { headOf, rowsAt, states } from '../conversations/index.ts'
import { copyOriginals, recordOriginals } from '../projects/index.ts'

export type OwnerCall = <Name extends keyof Api>(name: Name, input: z.input<Api[Name]['input']>) => Promise<Output<Api[Name]>>

/** The copies whose chat no export has brought yet, by the conversation's id. */
const linkCopies = defineCollection({
  name: 'capture.link-copy',
  source: 'none',
  subject: 'library',
  schema: z.object({ site: z.enum(chatSites), time: z.number() }),
  merge: lastWriter,
  repeated: 'bookkeeping',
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

interface Original {
  id: ConversationId
  /** Whether the original has all of the copy's messages and is not archived, which makes the copy superfluous. */
  replacesCopy: boolean
}

/**
 * The same site's conversations that begin with the copy's messages, or are a beginning of them. Other links' copies and uploads
 * are left out.
 */
async function originalsOf(call: OwnerCall, copy: Output<Api['conversations.get']>): Promise<Original[]> {
  const said = await saidIn(call, copy.id)
  const longestOf = (texts: readonly string[]): string =>
    texts.reduce((best, text) => (text.length > best.length ? text : best), '')
  const found = new Map<ConversationId, Original>()
  // The longest text is the least likely to be in other chats. An export that is older than the link may have only the first turn.
  for (const text of new Set([longestOf(said), longestOf(said.slice(0, 2))])) {
    const words = text.toLowerCase().match(/[\p{L}\p{M}\d]{1,40}(?![\p{L}\p{M}\d])/gu) ?? []
    if (words.length === 0 || found.size > 0) continue
    const q = words.slice(0, SEARCHED_WORDS).join(' ')
    const { items } = await call('search.find', { q, source: [copy.source], kind: ['message'], limit: MAX_CANDIDATES })
    for (const { conversation, message } of items) {
      if (!conversation || conversation.id === copy.id || found.get(conversation.id)?.replacesCopy) continue
      const { id, key, archived, private: isPrivate } = await call('conversations.get', { conversation: conversation.id })
      const theirs = isShareKey(key) || uploadOf(key) ? [] : await saidIn(call, id, message)
      const common = said.slice(0, theirs.length)
      if (common.length < Math.min(2, said.length) || common.some((one, at) => one !== theirs[at])) continue
      found.set(id, { id, replacesCopy: common.length === said.length && !archived && (isPrivate || !copy.private) })
    }
  }
  return [...found.values()]
}

export interface LinkCopies {
  add(account: Did, id: ConversationId, site: ChatSite): Promise<void>
  /** Records the originals that this import has brought, and archives the copies that it has made superfluous. */
  matchAfter(account: Did, run: ImportId): Promise<void>
  /** Looks for the originals of all copies, as after an upgrade or a merge. An archived copy without one is closed to tokens. */
  traceAll(account: Did): Promise<void>
}

const ROWS_PER_STEP = 200

export function createLinkCopies(
  context: ContextWith<'clock' | 'records' | 'storage'>,
  ownerCall: (account: Did) => OwnerCall,
): LinkCopies {
  const { reader, keysOf } = context

  async function allCopies(account: number): Promise<ConversationId[]> {
    const numbers = chatSites.map((site) => sources.indexOf(site))
    const sql = `SELECT id FROM conversation WHERE account = ? AND state = ${states.shown} AND source IN (${numbers.join()})`
    const locals = (await reader.all<{ id: number }>(sql, [account])).map(({ id }) => id)
    return await mapInSteps(locals, ROWS_PER_STEP, async (some) =>
      (await rowsAt(reader, account, some)).flatMap((row) => {
        const head = headOf(account, keysOf(account), row)
        return head && isShareKey(head.key) ? (toBase32(head.id) as ConversationId) : []
      }),
    )
  }

  async function match(account: Did, id: ConversationId) {
    const call = ownerCall(account)
    const copy = await call('conversations.get', { conversation: id }).catch(ignoreErrors('not-found'))
    const originals = copy ? await originalsOf(call, copy) : []
    const ids = originals.map((one) => one.id)
    if (ids.length > 0) await context.records(account).update((batch) => recordOriginals(batch, id, ids))
    return { copy, originals }
  }

  const add: LinkCopies['add'] = (account, id, site) =>
    context.records(account).update(async (batch) => {
      const newestFirst = (await batch.all(linkCopies)).sort((a, b) => b.value.time - a.value.time)
      for (const { key } of newestFirst.slice(MAX_COPIES - 1)) batch.delete(linkCopies, key)
      batch.put(linkCopies, id, { site, time: context.clock.now() })
    })

  return {
    add,
    async matchAfter(account, run) {
      const records = context.records(account)
      if (await records.isEmpty(linkCopies)) return
      const call = ownerCall(account)
      for (const [site, copies] of Map.groupBy(await records.all(linkCopies), ({ value }) => value.site)) {
        if ((await call('conversations.list', { import: run, source: [site], limit: 1 })).items.length === 0) continue
        for (const { key } of copies) {
          const { copy, originals } = await match(account, key as ConversationId)
          if (copy && !originals.some(({ replacesCopy }) => replacesCopy)) continue
          // The user's own choice to archive it, or to bring it back, stands.
          if (copy && !copy.edited.archived) await call('conversations.edit', { conversation: copy.id, archived: true })
          await records.update((batch) => batch.delete(linkCopies, key))
        }
      }
    },
    async traceAll(account) {
      const records = context.records(account)
      for (const id of await allCopies(context.accountOf(account).id)) {
        if (await records.get(copyOriginals, id)) continue
        const { copy, originals } = await match(account, id)
        const site = copy && linkSiteOf(copy)
        if (!site || originals.length > 0 || (await records.get(linkCopies, id))) continue
        // An archived copy probably had an original that was deleted since, so its source is recorded as unknown.
        if (copy.archived) await records.update((batch) => recordOriginals(batch, id, []))
        else await add(account, id, site)
      }
    },
  }
}
