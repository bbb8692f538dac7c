/** The comments of PrivateBin's versions, and those that cannot be read. */
import { randomBytes } from 'node:crypto'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { z } from 'zod'
import { decryptMessage, encryptMessage } from '../../../node-core/contract/social/links/cipher.ts'
import { guestLimits } from '../../../node-core/contract/social/links/guest-reply.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { hostedAddress, linkHost, refuse, threadOf, visit } from '../../kit/social/link-host.ts'

const [host, ada] = await Promise.all([linkHost(), socialNode({ handle: 'ada' })])
beforeEach(() => host.reset())
afterAll(() => Promise.all([ada.close(), host[Symbol.asyncDispose]()]))

async function hosted() {
  const { id: share } = await ada.call('shares.create', { comment: 'Take the ferry', policy: { link: true } })
  const { link } = await ada.call('web-links.upload', { share, host: host.url })
  const { id, secret } = hostedAddress(link)
  const document = host.documents.get(id) ?? expect.unreachable()
  /** Adds a comment that the host itself would refuse. */
  async function plant(ids: string[], parentid = id): Promise<void> {
    const encrypted = await encryptMessage(secret, '{"comment":"Planted"}', randomBytes, { ids: ids as [string, string] })
    document.comments.push({ id: randomBytes(8).toString('hex'), parentid, meta: {}, ...encrypted })
  }
  return { share, link, id, document, plant }
}
async function checked(share: string) {
  await ada.call('web-links.check', { share })
  return await ada.call('web-links.replies', { share })
}

it.each(['2.0.6', '2.1.1'] as const)('collects a comment from the page of PrivateBin %s', async (version) => {
  host.settings.version = version
  const { share, link } = await hosted()
  await host.commentOnPage(link, 'Kim', 'Which pier?')
  const { items, unreadable } = await checked(share)
  expect([items, unreadable]).toMatchObject([[{ name: 'Kim', text: 'Which pier?' }], undefined])
  expect(await threadOf(link)).toMatchObject([{ text: 'Which pier?' }])
})

it('collects a comment that answers another comment', async () => {
  const { share, id, plant } = await hosted()
  await plant([id, '0123456789abcdef'], '0123456789abcdef')
  expect((await checked(share)).items).toMatchObject([{ text: 'Planted' }])
})

it.each([
  [false, 8],
  [true, 10],
])('replies in both directions if the host requires ids: %s', async (requiresIds, entries) => {
  host.settings.requiresIds = requiresIds
  const { share, link, document } = await hosted()
  await (await visit(link)).reply({ name: 'Kim', text: 'Which pier?' })
  await checked(share)
  await ada.call('web-links.answer', { share, text: 'Two.' })
  expect((await checked(share)).items.map(({ by }) => by)).toEqual(['guest', 'author'])
  expect(document.comments).toMatchObject([{ adata: { length: entries } }, { adata: { length: entries } }])
})

it('does not repeat a comment with ids when a rate limit refused it', async () => {
  const { share } = await hosted()
  host.settings.fault = (operation, response) => operation === 'comment' && refuse(response, 'Please wait 60 seconds.')
  await expect(ada.call('web-links.answer', { share, text: 'Two.' })).rejects.toMatchObject({ code: 'link-host-refused' })
  expect(host.count('comment')).toBe(1)
})

it('counts comments that were moved, are malformed or have an unknown form', async () => {
  const { share, link, id, document, plant } = await hosted()
  await plant(['0123456789abcdef', id])
  await plant([id, '0123456789abcdef'])
  await plant([id, id, 'later'])
  document.comments.push({ text: 'No id' })
  await host.commentOnPage(link, 'Kim', 'Readable')
  await checked(share)
  expect(await checked(share)).toMatchObject({ items: [{ text: 'Readable' }], unreadable: { count: 4, hostPage: link } })
  expect(await ada.call('web-links.open', { link: link ?? '' })).toMatchObject({ replies: { length: 1 }, unreadable: 4 })
})

it('counts the comments beyond the limit', async () => {
  const { share, link, document } = await hosted()
  document.comments.push(...Array.from({ length: guestLimits.replies }, () => ({})))
  await host.commentOnPage(link, 'Kim', 'Too late')
  expect(await checked(share)).toMatchObject({ items: [], unreadable: { count: guestLimits.replies + 1 } })
})

it('keeps an unreadable comment with its key when the link is revoked', async () => {
  const { share, id, document, plant } = await hosted()
  document.comments.push({ ct: 'A'.repeat(300_000) })
  await plant([id, id, 'later'])
  await ada.call('shares.revoke', { share })
  expect(host.documents.has(id)).toBe(false)
  expect((await ada.call('web-links.replies', { share })).unreadable).toEqual({ count: 2, hostPage: null })
  const { secret, comments } = z
    .object({ secret: z.string(), comments: z.tuple([z.string()]) })
    .parse(await ada.context.caches.get('links.unreadable')?.get(ada.did, `${host.url}?${id}`))
  expect(await decryptMessage(secret, JSON.parse(comments[0]), z.unknown(), 1000)).toEqual({ comment: 'Planted' })
})

it('collects the replies to an upload that the host has damaged', async () => {
  const { share, link, document } = await hosted()
  await host.commentOnPage(link, 'Kim', 'Which pier?')
  document.ct = 'AAAA'
  expect((await checked(share)).items).toMatchObject([{ text: 'Which pier?' }])
})

it('says only once that a host is not responding', async () => {
  const { share } = await hosted()
  host.settings.fault = (_, response) => response.destroy()
  const error = await checked(share).catch((cause: unknown) => cause)
  expect(error).toMatchObject({ code: 'link-host-unreachable' })
  expect((error as { detail?: string }).detail ?? '').not.toContain('not responding')
})
