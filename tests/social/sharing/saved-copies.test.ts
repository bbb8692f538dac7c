/** Text that was saved from someone else's private post stays within that post's audience. */
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { sourceLine } from '../../../node-core/contract/library/continuation.ts'
import { clientOf, prepareVisits } from '../../kit/social/visiting-friends.ts'

const { circle, group, startOnline } = await prepareVisits()
const refused = { code: 'saved-copy' }

/** Bo has saved a post of Ada's. */
async function startSaved(policy: (bo: string) => object = () => ({ circles: [circle] })) {
  const world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const post = await world.publish(ada, 'I am leaving my job', policy(bo.did))
  const { id: copy } = await bo.call('feed.save', { id: post })
  const share = (policy: object, more = {}) => bo.call('shares.create', { items: [copy], policy, ...more })
  async function continued(id: string, title: string) {
    const turns = [`${sourceLine(id)}\nI am leaving my job`, 'Good luck']
    const chat_messages = turns.map((text, n) => ({ uuid: `${title}${n}`, sender: n ? 'assistant' : 'human', text }))
    const file = Buffer.from(JSON.stringify([{ uuid: title, name: title, chat_messages }]))
    await clientOf(bo).upload('imports.upload', { name: 'conversations.json' }, Readable.from([file]))
    await world.settle()
    return (await bo.call('conversations.list', {})).items.filter((one) => one.title === title)[0].id
  }
  return { ...world, ada, bo, cy, post, copy, share, continued }
}

it('refuses to send a saved circle post anywhere but to its author or its circle', async () => {
  await using world = await startSaved()
  const { ada, bo, cy, copy, share } = world
  const { id: other } = await bo.call('circles.create', { name: 'Other' })
  for (const policy of [{ public: true }, { link: true }, { people: [cy.did] }, { circles: [other] }])
    await expect(share(policy)).rejects.toMatchObject(refused)
  await expect(share({ people: [ada.did] }, { stakeholders: [cy.did] })).rejects.toMatchObject(refused)
  await expect(bo.call('shares.invite', { items: [copy] })).rejects.toMatchObject(refused)
  await expect(bo.call('shares.file', { items: [copy] })).rejects.toMatchObject(refused)
  await expect(bo.call('chats.send', { chat: group, share: { items: [copy] } })).rejects.toMatchObject(refused)
  const { id: draft } = await share({ public: true }, { draft: true })
  await expect(bo.call('shares.confirm', { share: draft })).rejects.toMatchObject(refused)

  await bo.call('chats.send', { chat: (await bo.call('chats.open', { who: ada.did })).id, share: { items: [copy] } })
  expect((await share({ circles: [circle] })).state).toBe('active')
  const { saved } = await bo.call('shares.preview', { items: [copy] })
  expect(saved).toMatchObject([{ conversation: copy, author: { id: ada.did }, circle: { id: circle, name: 'Friends' } }])
})

it('refuses to widen, quote or save a share of a saved copy into a wider audience', async () => {
  await using world = await startSaved()
  const { bo, share } = world
  const { id } = await share({ circles: [circle] })
  await world.settle()
  await expect(bo.call('shares.edit', { share: id, policy: { link: true } })).rejects.toMatchObject(refused)
  await expect(bo.call('shares.create', { comment: 'Look', quote: id, policy: { public: true } })).rejects.toMatchObject(refused)
  const { id: again } = await bo.call('feed.save', { id })
  await expect(share({ public: true }, { items: [again] })).rejects.toMatchObject(refused)
})

it.each(['one by one', 'at once'])('keeps a continuation within the audience after its originals are deleted %s', async (how) => {
  await using world = await startSaved()
  const { bo, copy, share, continued } = world
  const first = await continued(copy, 'First')
  const second = await continued(first, 'Second')
  await expect(share({ public: true }, { items: [second] })).rejects.toMatchObject(refused)
  if (how === 'at once') await bo.call('conversations.delete-many', { conversations: [copy, first] })
  else for (const conversation of [copy, first]) await bo.call('conversations.delete', { conversation })
  for (const { id } of (await bo.call('projects.questions', {})).items)
    await bo.call('projects.answer', { question: id, private: false, lift: true })
  await expect(share({ public: true }, { items: [second] })).rejects.toMatchObject(refused)
  expect((await share({ circles: [circle] }, { items: [second] })).state).toBe('active')
})

it('refuses to send a saved direct post to a circle that its author is in', async () => {
  await using world = await startSaved((bo) => ({ people: [bo] }))
  await expect(world.share({ circles: [circle] })).rejects.toMatchObject(refused)
})

it('lets saved copies of public and own posts go anywhere', async () => {
  await using world = await startSaved(() => ({ public: true }))
  const { bo, share, publish } = world
  const { id: own } = await bo.call('feed.save', { id: await publish(bo, 'Mine', { circles: [circle] }) })
  expect((await share({ public: true })).state).toBe('active')
  expect((await share({ public: true }, { items: [own] })).state).toBe('active')
})
