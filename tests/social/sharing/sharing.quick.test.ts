import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { openBox } from '../../../node-core/contract/social/share-package.ts'
import { circles, epochKeys } from '../../../node-core/social/circles/store.ts'
import { groupPurpose, postFetch, postGroup, postPiece, postView } from '../../../node-core/social/sharing/rules/messages.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, joinCircle, publish } from '../../kit/social/feed.ts'

const all = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
const [ada, bo, cy] = all
beforeAll(async () => {
  for (const node of [bo, cy]) await follow(node, ada)
})
afterAll(() => Promise.all(all.map((node) => node.close())))

const has = async (node: SocialNode, id: string) => (await feedIds(node)).includes(id)
const reasonFor = async (node: SocialNode, share: string) =>
  (await ada.call('shares.view-as', { share, who: node.did })).decisions.view.reason
const succeeded = async (attempts: Promise<unknown>[]) =>
  (await Promise.allSettled(attempts)).filter(({ status }) => status === 'fulfilled').length
/** How many of the three requests that can yield a share's content succeed for `node`. */
async function waysIn(node: SocialNode, id: string) {
  const blob = (await ada.context.records(ada.did).get(shares, id))?.snapshot?.package.blob
  if (!blob) throw new Error('no package')
  const { request } = node.delivery
  return succeeded([
    request(node.did, ada.did, postFetch, { id }),
    request(node.did, ada.did, postView, { id }),
    request(node.did, ada.did, postPiece, { id, blob, offset: 0 }),
  ])
}

it('gives a share’s recipient exactly the previewed content: redacted, and without system prompts or image metadata', async () => {
  const photo = Buffer.concat([await readFile('resources/package/icons/32x32.png'), Buffer.from('GPS 38.7')])
  const turn = (id: string, parent: string | null, role: string, ...parts: unknown[]) => ({
    id,
    parent,
    message: { id, author: { role }, content: { content_type: 'multimodal_text', parts } },
  })
  const mapping = {
    s: turn('s', null, 'system', 'Private instructions'),
    a: turn('a', 's', 'user', { content_type: 'image_asset_pointer', asset_pointer: 'file-service://file-abc' }, 'What is this?'),
    b: turn('b', 'a', 'assistant', 'A long answer. '.repeat(3000)),
  }
  const zip = await zipOf({
    'conversations.json': [{ id: 'c', title: 'Mail jo@example.org', current_node: 'b', mapping }],
    'file-abc-a.png': photo,
  })
  await ada.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([zip]))
  await ada.node.idle()
  const items = (await ada.call('conversations.list', {})).items.map(({ id }) => id)
  const { content, digest } = await ada.call('shares.preview', { items, comment: 'Look' })
  await expect(publish(ada, 'Other text', { people: [bo.did] }, { items, digest })).rejects.toMatchObject({ code: 'conflict' })
  const post = await publish(ada, 'Look', { people: [bo.did] }, { items, digest })
  expect(await bo.call('posts.open', { post })).toEqual(content)
  expect(content.title).toBe('Mail [redacted email]')
  expect(JSON.stringify(content)).not.toContain('Private instructions')
  const file = await buffer((await bo.client().download('posts.file', { post, index: 0 })).bytes)
  expect([file.includes('IDAT'), file.includes('GPS')]).toEqual([true, false])
})

it('serves a post shared with a circle only to that circle’s members, and only until the post expires', async () => {
  const id = await publish(ada, 'Members only', { circles: [await circleOf(ada, 'Access', [bo])] })
  expect([await waysIn(bo, id), await waysIn(cy, id), await reasonFor(cy, id)]).toEqual([3, 0, 'not-in-audience'])
  for (const path of [`/acu/${id}`, `/s/${id}/package`]) expect((await fetch(ada.url + path)).status).toBe(404)
  const neighbour = ada.client((await ada.call('accounts.create', {})).did)
  for (const attempt of [
    () => neighbour.call('shares.get', { share: id }),
    () => neighbour.call('shares.revoke', { share: id }),
    () => neighbour.call('posts.open', { post: id }),
  ])
    await expect(attempt()).rejects.toMatchObject({ code: 'not-found' })
  await ada.call('shares.edit', { share: id, policy: { expires: Date.now() + 1500 } })
  await expect.poll(() => reasonFor(bo, id)).toBe('expired')
  expect([await waysIn(bo, id), await has(bo, id)]).toEqual([0, false])
})

it('encrypts a circle’s new posts so that a removed member’s old keys cannot decrypt those posts', async () => {
  const circle = await circleOf(ada, 'Keys', [bo, cy])
  const ciphertexts: Uint8Array[] = []
  bo.delivery.on(postGroup, ({ body }) => void (body.circle === circle && ciphertexts.push(body.sealed)))
  const before = await publish(ada, 'Before', { circles: [circle] })
  const kept = await cy.context.records(cy.did).all(epochKeys, circle)
  await ada.call('circles.remove', { circle, who: cy.did })
  const after = await publish(ada, 'After', { circles: [circle] })
  const opens = (sealed: Uint8Array) =>
    succeeded(kept.map(({ value }) => openBox(value.key, groupPurpose(circle, ada.did), sealed)))
  expect(await Promise.all(ciphertexts.map(opens))).toEqual([1, 0])
  expect([await has(bo, after), await has(cy, after), await waysIn(cy, after), await waysIn(cy, before)]).toEqual([
    true,
    false,
    0,
    0,
  ])
})

it.each([false, true])(
  'gives a new circle member earlier posts only when the circle’s history setting is on (setting: %s)',
  async (history) => {
    const circle = await circleOf(ada, `History ${history}`, [], history)
    const id = await publish(ada, 'Earlier', { circles: [circle] })
    await joinCircle(ada, circle, bo)
    expect([await has(bo, id), await waysIn(bo, id)]).toEqual([history, history ? 3 : 0])
  },
)

it('lets a circle member invite people only after becoming an admin, and refuses a post from a member with the viewer role', async () => {
  const circle = await circleOf(ada, 'Roles', [bo])
  const invite = () => bo.call('circles.invite', { circle, who: cy.address, role: 'viewer' })
  await expect(invite()).rejects.toMatchObject({ code: 'forbidden' })
  await ada.call('circles.set-role', { circle, who: bo.did, role: 'admin' })
  await settled(...all)
  await invite()
  await settled(...all)
  await cy.call('circles.accept', { circle })
  await settled(...all)
  expect(await has(cy, await publish(bo, 'From an admin', { circles: [circle] }))).toBe(true)
  await expect(publish(cy, 'From a viewer', { circles: [circle] })).rejects.toMatchObject({ code: 'forbidden' })

  const { epoch } = await ada.call('circles.get', { circle })
  await ada.context.records(ada.did).update(async (batch) => {
    const stored = await batch.get(circles, circle)
    if (stored) batch.put(circles, circle, { ...stored, epoch: { ...stored.epoch, created: 0 } })
  })
  await expect.poll(async () => (await cy.call('circles.get', { circle })).epoch).toBe(epoch + 1)
})

it('removes a member’s posts from a circle when that member leaves it', async () => {
  const circle = await circleOf(ada, 'Leaving', [bo])
  const id = await publish(bo, 'While a member', { circles: [circle] })
  expect(await has(ada, id)).toBe(true)
  await bo.call('circles.leave', { circle })
  await expect.poll(() => has(ada, id)).toBe(false)
})

it('serves a link share with a limit of two views to exactly two of five simultaneous requests', async () => {
  const id = await publish(ada, 'Twice', { link: true, maxViews: 2 })
  const responses = await Promise.all(Array.from({ length: 5 }, () => fetch(`${ada.url}/s/${id}/package`)))
  expect(responses.map(({ status }) => status).sort()).toEqual([200, 200, 404, 404, 404])
})

it('withholds a share that needs another person’s consent until that person agrees, and again after an edit', async () => {
  const share = await publish(ada, 'Joint work', { people: [bo.did] }, { stakeholders: [cy.did] })
  expect([await has(bo, share), await waysIn(bo, share)]).toEqual([false, 0])
  await cy.call('consents.answer', { share, answer: 'granted' })
  await expect.poll(() => has(bo, share)).toBe(true)
  await ada.call('shares.edit', { share, comment: 'Something else' })
  await settled(...all)
  expect([await has(bo, share), await reasonFor(bo, share)]).toEqual([false, 'awaiting-consent'])
})

it.each(['@cy@HOST', '@_@example.org', '@git@example.org'])(
  'sends no consent request for the handle %s when it is mentioned only inside the shared conversation',
  async (name) => {
    const { id } = await ada.call('library.capture', { text: `Also tell ${name.replace('HOST', cy.host)} about it` })
    const preview = await ada.call('shares.preview', { items: [id] })
    expect([preview.stakeholders, preview.content.units[0]?.text]).toEqual([[], 'Also tell @[redacted email] about it'])
    const share = await publish(ada, 'Private', { people: [bo.did] }, { items: [id] })
    expect((await cy.call('consents.list', {})).items.map((request) => request.id)).not.toContain(share)
  },
)

it('shows in a draft share’s preview that a person mentioned in its comment can be asked for consent', async () => {
  const { id } = await ada.call('shares.create', { comment: `Copy to @${cy.address}`, draft: true })
  expect((await ada.call('shares.preview', { share: id })).stakeholders).toMatchObject([{ reachable: true }])
})

it('narrows a share’s audience from its preview after its source conversation is deleted', async () => {
  const { id: conversation } = await ada.call('library.capture', { text: 'Soon gone' })
  const share = await publish(ada, 'Kept', { people: [bo.did, cy.did] }, { items: [conversation] })
  await ada.call('conversations.delete', { conversation })
  const { content, digest } = await ada.call('shares.preview', { share })
  expect(content.units).toMatchObject([{ text: 'Soon gone' }])
  await ada.call('shares.edit', { share, digest, policy: { people: [cy.did] } })
  await settled(ada)
  expect([await has(bo, share), await has(cy, share)]).toEqual([false, true])
})

it('delivers an author’s recent public post to a person who starts following after the post was published', async () => {
  const id = await publish(bo, 'Before you followed')
  await follow(cy, bo)
  await expect.poll(() => has(cy, id)).toBe(true)
})

it('merges two devices’ offline edits of a share’s policy into the smaller audience, earlier expiry and fewer permissions', async () => {
  const share = await publish(ada, 'Two devices', { people: [bo.did, cy.did] })
  await using second = await socialNode({ prepare: pairedWith(ada, { name: 'second', kind: 'desktop' }) })
  await second.stop()
  const expires = Date.now() + 86_400_000
  await ada.call('shares.edit', { share, policy: { expires } })
  await ada.stop()
  await second.start()
  await second.call('shares.edit', { share, policy: { people: [bo.did], permissions: { save: false } } })
  // The second node's own feed does not wait for the home node.
  const offline = await second.call('shares.create', { comment: 'While the home node is off', policy: { people: [bo.did] } })
  expect(offline.delivery).toMatchObject({ state: 'waiting', total: 1 })
  expect((await second.call('feed.list', {})).items[0]?.id).toBe(offline.id)
  await ada.start()
  for (const node of [ada, second])
    await expect
      .poll(async () => (await node.call('shares.get', { share })).policy)
      .toMatchObject({ people: [bo.did], expires, permissions: { save: false } })
  await settled(ada)
  expect(await has(cy, share)).toBe(false)
})
