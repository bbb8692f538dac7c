/** Revoking and deleting for everyone work during a pause, a block, a restore and an outage. */
import { randomBytes } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { describe, expect, it, vi } from 'vitest'
import { ignoreErrors } from '../../../node-core/contract/errors.ts'
import { newPhrase } from '../../../node-core/crypto/phrase.ts'
import { soon } from '../../kit/mail/nodes.ts'
import { relayEvents } from '../../kit/nodes/relay-events.ts'
import { backUp, pairedWith } from '../../kit/nodes/restores.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { answerOf } from '../../kit/nodes/token-calls.ts'
import { befriend, withChats } from '../../kit/social/chats.ts'
import { feedIds, follow, publish, replyTexts } from '../../kit/social/feed.ts'
import { linkHost, visit } from '../../kit/social/link-host.ts'
import { placesOf } from '../../kit/social/planted-chat.ts'

/** Whether the link opens. Retries, because a connection or the node may not be ready just after a restart. */
const opens = async (link: string | null): Promise<boolean> =>
  (await vi.waitFor(() => visit(link).then(() => true, ignoreErrors('not-found')), 30_000)) ?? false
const byLink = (node: Pick<SocialNode, 'call'>, title: string) =>
  node.call('shares.create', { title, comment: 'Worth a try', policy: { link: true } })
const hangUp = (_: unknown, response: ServerResponse) => response.destroy()

it('revokes, lists and exports while the changes of a stolen laptop wait', async () => {
  await using host = await linkHost()
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  await follow(bo, ada)
  const { id: share, link } = await ada.call('shares.create', { comment: 'Hello', policy: { link: true, people: [bo.did] } })
  const hosted = await ada.call('web-links.upload', { share: (await byLink(ada, 'Hosted')).id, host: host.url })
  const other = await byLink(ada, 'Other')
  await follow(ada, bo)
  const question = await publish(bo, 'Who knows?', { people: [ada.did] })
  const reply = await ada.call('feed.reply', { id: question, text: 'I do' })
  await settled(ada, bo)
  await using laptop = await socialNode({ prepare: pairedWith(ada, { name: 'laptop', kind: 'desktop' }) })
  for (const { id } of (await laptop.call('nodes.list', {})).items) await laptop.call('nodes.remove', { node: id })
  await laptop.call('people.block', { who: bo.did })
  await ada.call('devices.revoke', { device: laptop.context.accountOf(laptop.did).device })
  await relayEvents(laptop, ada)
  expect((await ada.call('status.get', {})).account.changesWaiting).toBe(true)

  expect((await ada.call('shares.list', {})).items).toHaveLength(3)
  expect((await ada.call('shares.following', {})).items).toEqual([])
  expect(await Array.fromAsync((await ada.client().download('export.get', {})).bytes)).not.toEqual([])
  await ada.call('shares.revoke', { share })
  await ada.call('shares.revoke', { share: hosted.id })
  expect((await ada.call('shares.get', { share })).state).toBe('revoked')
  expect([await opens(link), host.documents.size]).toEqual([false, 0])
  await soon(() => feedIds(bo)).toEqual([question])
  await ada.call('feed.delete-reply', { id: reply.id })
  await soon(() => replyTexts(bo, question)).not.toContain('I do')

  await expect(ada.call('shares.edit', { share: other.id, comment: 'New' })).rejects.toMatchObject({ code: 'unavailable' })
  expect((await answerOf(ada, 'shares.revoke', { share: other.id })).code).toBe('review-needed')
})

describe('a link that was revoked after the backup', () => {
  async function withRevokedLink() {
    const ada = await socialNode({ handle: 'ada' })
    const [revoked, kept] = [await byLink(ada, 'Revoked'), await byLink(ada, 'Kept')]
    const backup = await backUp(ada)
    await ada.call('shares.revoke', { share: revoked.id })
    const problems = async () =>
      (await ada.call('problems.list', {})).items
        .flatMap(({ kind, subject }) => (kind === 'links-restored' ? subject : []))
        .sort()
    const dispose = () => Promise.all([ada.close(), backup[Symbol.asyncDispose]()]).then(() => {})
    return { ada, revoked, kept, backup, problems, [Symbol.asyncDispose]: dispose }
  }

  it('stays closed after a restore, until the user has checked the links', async () => {
    await using made = await withRevokedLink()
    const { ada, revoked, kept, backup, problems } = made
    await backup.restore()
    const fresh = await byLink(ada, 'New')
    expect(await Promise.all([revoked, kept, fresh].map(({ link }) => opens(link)))).toEqual([false, false, true])
    expect(await problems()).toEqual(['Kept', 'Revoked'])
    await ada.call('shares.revoke', { share: revoked.id })
    await ada.call('shares.keep-links', {})
    expect([await opens(revoked.link), await opens(kept.link), await problems()]).toEqual([false, true, []])
  })

  it('is listed although it was also uploaded, because its key also opens its first address', async () => {
    await using host = await linkHost()
    await using ada = await socialNode({ handle: 'ada' })
    const { id: share, link } = await byLink(ada, 'Both')
    await ada.call('web-links.upload', { share, host: host.url })
    await using backup = await backUp(ada)
    await ada.call('shares.revoke', { share })
    await backup.restore()
    expect(await opens(link)).toBe(false)
    expect((await ada.call('shares.restored-links', {})).items).toMatchObject([{ id: share }])
  })

  it('stays revoked if the later library is merged', async () => {
    await using made = await withRevokedLink()
    await made.backup.merge()
    await soon(made.problems).toEqual(['Kept'])
    expect(await opens(made.revoked.link)).toBe(false)
  })
})

it('deletes the upload of a member who left while the link host was down', async () => {
  await using host = await linkHost()
  await using server = await socialNode({ handle: 'ada' })
  const phrase = newPhrase(randomBytes)
  const { code } = await server.call('hosting.create-invite', {})
  const cy = server.client((await server.call('hosting.sign-up', { code, phrase })).did)
  await cy.call('profile.set', { handle: 'cy' })
  const { link } = await cy.call('web-links.upload', { share: (await byLink(cy, 'Hosted')).id, host: host.url })
  host.settings.fault = hangUp
  await cy.call('hosting.leave', { phrase })
  await soon(() => server.node.accounts).toEqual([server.did])
  await server.stop()
  host.reset()
  expect(await opens(link)).toBe(true)
  await server.start()
  await soon(() => opens(link)).toBe(false)
})

it.each(['sender', 'recipient'])('deletes a message for everyone although its %s has blocked the other', async (blocker) => {
  await using ada = withChats(await socialNode({ handle: 'ada' }))
  await using bo = withChats(await socialNode({ handle: 'bo' }))
  await befriend(ada, bo)
  const { id: chat } = await ada.call('chats.open', { who: bo.did })
  const { id: message } = await ada.say(chat, 'Said in anger')
  await bo.sees(chat, 'Said in anger')
  await (blocker === 'sender' ? ada.call('people.block', { who: bo.did }) : bo.call('people.block', { who: ada.did }))
  await ada.call('chats.delete-message', { chat, message, everyone: true })
  await soon(() => placesOf(bo, ['Said in anger'])).toEqual([])
})
