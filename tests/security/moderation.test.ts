import { afterAll, expect, it } from 'vitest'
import { createCache } from '../../node-core/base/cache/index.ts'
import type { InputOf } from '../../node-core/bin/client/client.ts'
import { reportMessage } from '../../node-core/social/people/index.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { feedIds } from '../kit/social/feed.ts'

const [operator, bo] = await Promise.all([socialNode({ handle: 'operator' }), socialNode({ handle: 'bo' })])
afterAll(() => Promise.all([operator.close(), bo.close()]))
async function hosted(handle: string) {
  const { did } = await operator.call('accounts.create', {})
  const { call } = operator.client(did)
  await call('profile.set', { handle })
  return { did, call, address: `${handle}@${operator.host}` }
}
const ada = await hosted('ada')
const cy = await hosted('cy')
for (const reader of [bo, cy]) await reader.call('people.follow', { who: ada.address })

async function share(comment: string, policy: InputOf<'shares.create'>['policy']) {
  const created = await ada.call('shares.create', { comment, policy })
  await settled(operator, bo)
  return created
}
/** Sends a report as release 0.10.0 forwards it. */
async function forward(about: string, body: { posts: string[]; comment: string; include?: boolean | undefined }): Promise<void> {
  await bo.context.records(bo.did).update((batch) => bo.delivery.send(batch, bo.did, reportMessage, body, [about]))
  await settled(operator, bo)
}
/** Files a report, and returns the posts that the operator sees in it. */
async function report(from: Pick<typeof bo, 'call'>, post: string, more: Partial<InputOf<'reports.create'>> = {}) {
  const { id } = await from.call('reports.create', { who: ada.did, posts: [post], ...more })
  if (from === bo) await forward(more.who ?? ada.did, { posts: [post], comment: '', include: more.include })
  await settled(operator, bo)
  return (await operator.call('reports.list', {})).items.find((one) => one.id === id)?.reported
}

const reportsWith = async (comment: string) =>
  (await operator.call('reports.list', {})).items.filter((one) => one.comment === comment)
const reportNotices = async () => (await operator.call('notifications.list', {})).items.filter(({ kind }) => kind === 'report')

it('forwards no report to a VIVIM node', async () => {
  expect(await bo.call('reports.create', { who: ada.address, comment: 'Rude', forward: true })).toMatchObject({
    forwarded: false,
  })
  await settled(operator, bo)
  expect(await reportsWith('Rude')).toEqual([])
})

it('drops a report about the operator that another node sends', async () => {
  await bo.call('people.follow', { who: operator.address })
  await forward(operator.did, { posts: [], comment: 'Bossy' })
  expect([await reportsWith('Bossy'), await reportNotices()]).toEqual([[], []])
})

it('refuses a hosted user’s report about the operator', async () => {
  await expect(cy.call('reports.create', { who: operator.did })).rejects.toMatchObject({ code: 'forbidden' })
})

it('shows a public post as it was when it was first reported', async () => {
  const { id, url } = await share('Buy pills', { public: true })
  expect(await report(bo, id)).toMatchObject([{ id, url, text: 'Buy pills', removable: true }])
  await ada.call('shares.edit', { share: id, comment: 'Nice weather' })
  expect(await report(bo, id)).toMatchObject([{ text: 'Buy pills' }])
})

it.each([
  ['the same', cy],
  ['another', bo],
])('shows a private post only if its reader on %s node includes it', async (_, reader) => {
  const { id } = await share('An insult', { people: [reader.address] })
  expect(await report(reader, id)).toEqual([{ id, public: false, removable: false }])
  expect(await report(reader, id, { include: true })).toMatchObject([{ text: 'An insult', removable: false }])
})

it('does not open a private post to a reporter or an operator who only knows its id', async () => {
  const { id } = await share('For Cy alone', { people: [cy.address] })
  expect(await report(bo, id, { include: true })).toEqual([{ id, public: false, removable: false }])
  expect(await report(operator, id, { include: true })).toEqual([])
})

it('does not show a post in a report about someone who did not write it', async () => {
  const { id } = await share('By Ada', { public: true })
  expect(await report(cy, id, { who: bo.did })).toEqual([])
})

it('takes a public post from its page and its readers, but not its conversation from the author', async () => {
  const { id: conversation } = await ada.call('library.capture', { text: 'A recipe for trouble' })
  const { id, url } = await ada.call('shares.create', { items: [conversation], policy: { public: true } })
  await settled(operator, bo)
  expect([await feedIds(bo), (await fetch(url ?? '')).status]).toEqual([expect.arrayContaining([id]), 200])
  await operator.call('reports.take-down', { post: url ?? '' })
  await settled(operator, bo)
  expect(await feedIds(bo)).not.toContain(id)
  expect((await fetch(url ?? '')).ok).toBe(false)
  expect((await ada.call('conversations.list', {})).items).toMatchObject([{ id: conversation }])
})

it('leaves the author the text of a post that was taken down', async () => {
  const { id } = await share('An essay\n\nIts only copy', { public: true })
  await operator.call('reports.take-down', { post: id })
  expect(await ada.call('shares.get', { share: id })).toMatchObject({
    content: { comment: 'An essay\n\nIts only copy' },
    policy: { public: false, permissions: { reshare: false } },
  })
})

it('leaves a post with its private readers when its link is taken down', async () => {
  const { id } = await share('For Bo too', { link: true, people: [bo.address] })
  await operator.call('reports.take-down', { post: id })
  await settled(operator, bo)
  expect([await feedIds(bo), (await fetch(`${operator.url}/s/${id}/package`)).status]).toEqual([
    expect.arrayContaining([id]),
    404,
  ])
})

it('tells the author of each takedown of a post that they published again', async () => {
  const { id } = await share('Twice', { public: true })
  await operator.call('reports.take-down', { post: id, reason: 'First' })
  await ada.call('shares.edit', { share: id, policy: { link: true } })
  await operator.call('reports.take-down', { post: id, reason: 'Second' })
  expect((await ada.call('notifications.list', {})).items.map(({ text }) => text)).toContain('“Twice”: Second')
})

it('shows a private reply in a forwarded report only if it answers the reporter', async () => {
  await cy.call('people.follow', { who: bo.address })
  const byBo = await bo.call('shares.create', { comment: 'A question', policy: { people: [cy.address] } })
  const byAda = await share('Not for Bo', { people: [cy.address] })
  const shown = []
  for (const post of [byBo, byAda]) {
    const { id } = await cy.call('feed.reply', { id: post.id, text: 'An insult' })
    shown.push((await report(bo, id, { who: cy.did, include: true }))?.[0]?.text)
  }
  expect(shown).toEqual(['An insult', undefined])
})

it('tells the author why a link was taken down, even if they have blocked the operator', async () => {
  await ada.call('people.block', { who: operator.did })
  const { id, link } = await share('Stolen', { link: true })
  expect(await report(cy, link ?? '')).toEqual([{ id, public: false, removable: true }])
  await operator.call('reports.take-down', { post: link ?? '', reason: 'Copyright' })
  expect((await fetch(`${operator.url}/s/${id}/package`)).status).toBe(404)
  expect((await ada.call('notifications.list', {})).items[0]).toMatchObject({ kind: 'takedown', text: '“Stolen”: Copyright' })
})

it('takes down a public reply', async () => {
  const post = await share('Hello', { public: true })
  const { id } = await cy.call('feed.reply', { id: post.id, text: 'Spam' })
  await settled(operator, bo)
  expect(await report(ada, id, { who: cy.did })).toMatchObject([{ text: 'Spam', removable: true }])
  await operator.call('reports.take-down', { post: id })
  await settled(operator, bo)
  expect((await ada.call('feed.thread', { id: post.id })).replies).toEqual([])
})

it('lets only the operator take a post down', async () => {
  const { id } = await share('Stays', { public: true })
  await expect(cy.call('reports.take-down', { post: id })).rejects.toMatchObject({ code: 'forbidden' })
})

it('refuses to take down a private post, a draft or another node’s post', async () => {
  const others = [
    await share('Private', { people: [cy.address] }),
    await ada.call('shares.create', { comment: 'Draft', draft: true, policy: { public: true } }),
    await bo.call('shares.create', { comment: 'Elsewhere', policy: { public: true } }),
    { id: 'nonsense' },
  ]
  for (const { id } of others)
    await expect(operator.call('reports.take-down', { post: id })).rejects.toMatchObject({ code: 'not-found' })
})

it('deletes the reports about the operator that an earlier release stored', async () => {
  const filed = await operator.call('reports.create', { who: bo.address, comment: 'Stored' })
  const limits = () => ({ items: 10, bytes: Infinity })
  const stored = () =>
    createCache(bo.context, { name: 'people.report', source: 'post', subject: 'requests', time: () => filed.time, limits })
  await stored().put(bo.did, filed.id, filed)
  expect((await bo.call('reports.list', {})).items.map(({ id }) => id)).not.toContain(filed.id)
  await bo.stop()
  await bo.start()
  await expect.poll(() => stored().get(bo.did, filed.id)).toBeUndefined()
})
