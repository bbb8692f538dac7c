/** Invites that lead to a share, and the audience of all friends, between nodes that reach each other directly. */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { inviteInFile } from '../../../node-core/contract/social/share-file.ts'
import { readShareFile } from '../../../node-core/library/share-file/index.ts'
import { createCredentials } from '../../../node-core/network/delivery/index.ts'
import { writeShareFile } from '../../../node-core/social/sharing/outside/file-plain.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { feedIds, follow, publish, replyTexts } from '../../kit/social/feed.ts'

let ada: SocialNode
let bo: SocialNode
let cy: SocialNode
beforeAll(async () => {
  ;[ada, bo, cy] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
})
afterAll(() => Promise.all([ada, bo, cy].map((node) => node.close())))

const open = (node: SocialNode, html: string) =>
  node.client().upload('shares.accept-file', {}, Readable.from([Buffer.from(html)]))
async function invited(more: object = {}) {
  const { id, invite } = await ada.call('shares.invite', { comment: 'Sourdough notes', ...more })
  return { id, invite, ...(await ada.call('shares.invite-file', { link: invite.link })) }
}

it('shows a file’s post and picture while its author is off, and sends the reply once they are back', async () => {
  const picture = noisePicture()
  const { blob } = await ada.client().upload('shares.add-picture', {}, Readable.from([picture]))
  const { id, html, invite } = await invited({ pictures: [{ blob }] })
  expect(inviteInFile(html)).toEqual({ link: invite.link, from: 'ada' })
  await ada.stop()
  expect(await open(bo, html)).toMatchObject({ state: 'waiting', post: id })
  expect((await buffer((await bo.client().download('posts.file', { post: id, index: 0 })).bytes)).equals(picture)).toBe(true)
  await bo.call('feed.reply', { id, text: 'Thank you' })
  await ada.start()
  await expect.poll(() => replyTexts(ada, id), { timeout: 60_000 }).toEqual(['Thank you'])
  await expect(open(cy, html)).rejects.toMatchObject({ code: 'invite-used' })

  await ada.call('shares.revoke', { share: id })
  await settled(ada, bo)
  expect((await open(bo, html)).post).toBeUndefined()
  expect(await feedIds(bo)).toEqual([])
})

it('names the error of an altered, forged, encrypted, plain or revoked file, and stores nothing', async () => {
  const { id, html, invite } = await invited()
  const genuine = readShareFile(html)
  const { chain } = await createCredentials(bo.context)(bo.did)
  if (!genuine || !chain) throw new Error('expected a readable file and a signer')
  const signer = { ...chain, account: bo.did, key: bo.context.accountOf(bo.did).deviceKey }
  const cases = [
    [html.replace('Sourdough', 'Rye'), 'file-altered'],
    [html.slice(0, -200), 'file-altered'],
    [html.replace(/data-signature="[^"]+"/, 'data-signature=""'), 'file-altered'],
    [await writeShareFile(genuine, { language: 'en', signer, invite: invite.link, post: genuine.post }), 'file-altered'],
    [(await ada.call('shares.invite-file', { link: invite.link, passphrase: 'long enough' })).html, 'file-encrypted'],
    [(await ada.call('shares.file', { comment: `<footer>${invite.link}</footer>` })).html, 'file-without-invite'],
    ['', 'file-without-invite'],
  ] as const
  for (const [text, code] of cases) await expect(open(cy, text)).rejects.toMatchObject({ code })
  await expect(open(ada, html)).rejects.toMatchObject({ code: 'invite-own' })
  await ada.call('shares.revoke', { share: id })
  await expect(open(cy, html)).rejects.toMatchObject({ code: 'invite-revoked' })
  expect([await feedIds(cy), (await cy.call('people.list', { relation: 'following' })).items]).toEqual([[], []])
})

it('refuses a file from a contact when the author’s signed statement is about another post', async () => {
  const [{ html, invite }, other] = [await invited(), await invited()]
  const genuine = readShareFile(html)
  const { chain } = await createCredentials(ada.context)(ada.did)
  if (!genuine?.post || !chain) throw new Error('expected a file with a post, and a signer')
  const signer = { ...chain, account: ada.did, key: ada.context.accountOf(ada.did).deviceKey }
  const post = { ...genuine.post, statement: readShareFile(other.html)?.post?.statement ?? '' }
  const forged = await writeShareFile(genuine, { language: 'en', signer, invite: invite.link, post })
  await expect(open(bo, forged)).rejects.toMatchObject({ code: 'file-altered' })
})

it('removes a file’s post on learning that the share was revoked before the invite was used', async () => {
  const { id, html } = await invited()
  await ada.call('shares.revoke', { share: id })
  await ada.stop()
  await open(cy, html)
  expect(await feedIds(cy)).toEqual([id])
  await ada.start()
  await expect
    .poll(async () => (await cy.call('invites.connections', {})).items, { timeout: 60_000 })
    .toMatchObject([{ error: 'invite-revoked' }])
  expect(await feedIds(cy)).toEqual([])
})

it('writes no file of a share that counts views or starts later', async () => {
  for (const policy of [{ maxViews: 1 }, { starts: Date.now() + 3_600_000 }])
    await expect(invited({ policy })).rejects.toMatchObject({ code: 'conflict' })
})

it('shares with all friends: those with whom the follow is mutual at that time', async () => {
  await expect(publish(cy, 'Anyone?', { friends: true })).rejects.toMatchObject({ code: 'bad-request' })
  await follow(ada, bo)
  await follow(bo, ada)
  await follow(cy, ada)
  const id = await publish(ada, 'For friends', { friends: true })
  await follow(ada, cy)
  await ada.call('shares.edit', { share: id, comment: 'Edited' })
  await settled(ada)
  expect([await feedIds(bo), await feedIds(cy)]).toEqual([[id], []])
})

it('uses both invites when two files of one author are opened while the author is off', async () => {
  await using di = await socialNode({ handle: 'di' })
  const files = [await invited(), await invited()]
  await ada.stop()
  for (const { html } of files) await open(di, html)
  for (const { id } of files) await di.call('feed.reply', { id, text: 'Thank you' })
  await ada.start()
  for (const { id } of files) await expect.poll(() => replyTexts(ada, id), { timeout: 60_000 }).toEqual(['Thank you'])
})

it('keeps the author’s name, and does not report the file’s post, when a link to another share follows a file', async () => {
  await using di = await socialNode({ handle: 'di' })
  await ada.call('profile.set', { handle: 'ada', name: 'Ada Lovelace' })
  const [file, other] = [await invited(), await invited()]
  await ada.stop()
  await open(di, file.html)
  const accept = ({ invite }: typeof file) => di.call('invites.accept', { text: invite.link })
  expect(await accept(file)).toMatchObject({ person: { name: 'Ada Lovelace' }, post: file.id })
  expect((await accept(other)).post).toBeUndefined()
  await ada.start()
})
