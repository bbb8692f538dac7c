/** snac2 answers 202 even to a bad signature, so every step is checked in its timeline. */
import { expect, it } from 'vitest'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { eventually, feedOf, itemWith, relation, textsOf } from '../../kit/social/federated.ts'
import { actorOf, type Json } from '../../kit/social/fediverse.ts'
import { startSnac } from '../../kit/social/snac.ts'

it('exchanges follows, posts, replies, likes, boosts, edits and deletions with the ActivityPub server snac2', {
  timeout: 180_000,
}, async (context) => {
  await requires(context, 'snac')
  await using snac = await startSnac('bob')
  context.onTestFailed(() => void process.stderr.write(snac.log()))
  const alice = await socialNode({ handle: 'alice' })
  context.onTestFinished(() => alice.close())
  const timeline = (): Promise<Json[]> => snac.api('GET', 'v1/timelines/home')
  const statusWith = (text: string): Promise<Json> =>
    eventually(
      async () => (await timeline()).find(({ content }) => content.includes(text)) ?? expect.unreachable(`snac lacks “${text}”.`),
    )

  const earlier = await snac.api('POST', 'v1/statuses', { status: 'Before any follow', visibility: 'public' })
  await snac.api('POST', 'v1/statuses', { status: 'For followers', visibility: 'private' })
  const profile = async (): Promise<string[]> => {
    await alice.call('feed.fetch-recent', { person: snac.id })
    return (await alice.call('feed.list', { person: snac.id })).items.map(({ text }) => text)
  }
  expect(await profile()).toEqual(['Before any follow'])
  await snac.submit('action', { action: 'Delete', id: earlier.uri })
  expect(await profile()).toEqual([])

  await snac.submit('action', { action: 'Follow', actor: alice.address })
  await alice.call('people.follow', { who: snac.address })
  await eventually(async () =>
    expect([await relation(alice, 'followers'), await relation(alice, 'following')]).toEqual([[snac.id], [snac.id]]),
  )

  const { id } = await alice.call('shares.create', {
    comment: 'Why **tides** lag #physics',
    warning: 'Long',
    policy: { public: true },
  })
  const written = await snac.api('POST', 'v1/statuses', { status: 'Hello from snac', visibility: 'public' })
  const ours = await statusWith('<strong>tides</strong>')
  expect(ours).toMatchObject({ uri: `${actorOf(alice)}/posts/${id}`, spoiler_text: 'Long' })
  const theirs = await itemWith(alice, 'Hello from snac')

  await snac.api('POST', 'v1/statuses', { status: 'Friction', in_reply_to_id: ours.id, visibility: 'public' })
  await snac.api('POST', `v1/statuses/${ours.id}/favourite`, {})
  await snac.api('POST', `v1/statuses/${ours.id}/reblog`, {})
  await alice.call('feed.reply', { id: theirs.id, text: 'Hello back' })
  await alice.call('feed.like', { id: theirs.id })
  await alice.call('feed.reshare', { id: theirs.id })
  await eventually(async () => {
    const replies = [{ text: expect.stringContaining('Friction'), author: { id: snac.id } }]
    expect(await alice.call('feed.thread', { id })).toMatchObject({ post: { likes: 1, reshares: 1 }, replies })
    const status = await snac.api('GET', `v1/statuses/${written.id}`)
    expect(status.reblog ?? status).toMatchObject({ favourites_count: 1, reblogs_count: 1, replies_count: 1 })
  })

  await alice.call('shares.edit', { share: id, comment: 'Why tides lead' })
  await snac.api('PUT', `v1/statuses/${written.id}`, { status: 'Edited in snac' })
  await eventually(async () => {
    expect(JSON.stringify(await timeline())).toContain('Why tides lead')
    expect(await textsOf(alice)).toContain('Edited in snac')
  })

  await alice.call('shares.revoke', { share: id })
  await snac.submit('action', { action: 'Delete', id: written.uri })
  await eventually(async () => {
    expect(JSON.stringify(await timeline())).not.toContain('Why tides')
    expect(await feedOf(alice)).toEqual([])
  })
})
