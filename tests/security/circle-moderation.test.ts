/** Who gets a circle's reports, and what members without the role can do with crafted messages. */
import { describe, expect, it } from 'vitest'
import {
  circleRemovals,
  postRemoving,
  removalRefused,
  removalsStatement,
} from '../../node-core/social/circles/removals/messages.ts'
import { removalKey } from '../../node-core/social/circles/removals/removal.ts'
import { removals } from '../../node-core/social/circles/removals/store.ts'
import { loggedPosts } from '../../node-core/social/feed/timeline.ts'
import { circleReport, MAX_PER_SENDER, reportDismissed } from '../../node-core/social/moderation/circle-reports.ts'
import { nodeOf } from '../kit/nodes/prepared-world.ts'
import { recordsOf, sendDirectly } from '../kit/social/crafted.ts'
import { noticesOf, prepareModeratedCircle } from '../kit/social/moderated-circle.ts'
import type { Machine } from '../network/simulator/machine.ts'

const { circle, post, question, reply, start, postsAt, entriesAt, remove, report } = await prepareModeratedCircle()
const keyOf = async (machine: Machine, id: string) => (await recordsOf(machine).get(loggedPosts, id))?.post.key ?? ''
const request = { circle, reason: '', epoch: 1, time: 1 }
const complaint = { circle, version: '', comment: '', epoch: 1 }

describe('reports', () => {
  it('go to those who outrank the writer, once each, and never to the writer', async () => {
    await using world = await start()
    const { ada, bo, cy, di } = world
    for (const _ of [1, 2]) await world.delivered(report(di, post, 'Spam'))
    for (const moderator of [ada, bo]) {
      expect(await entriesAt(moderator)).toMatchObject([
        { state: 'open', from: { id: di.did }, about: { id: cy.did }, comment: 'Spam', text: 'Buy walrus pills', changed: false },
      ])
      expect(await noticesOf(moderator, 'circle-report')).toHaveLength(1)
    }
    expect([await entriesAt(cy), await noticesOf(cy, 'circle-report')]).toEqual([[], []])
  })

  it('show the writer’s comment above the title of a conversation', async () => {
    await using world = await start()
    const { ada, cy, di } = world
    const { id: copy } = await cy.call('feed.save', { id: question })
    const id = await world.publish(cy, 'What a fool', { circles: [circle] }, { items: [copy] })
    await world.delivered(report(di, id))
    const { title } = await ada.call('posts.open', { post: id })
    expect(await entriesAt(ada)).toMatchObject([{ text: `What a fool\n${title}` }])
  })

  it('about a moderator go to the owner alone', async () => {
    await using world = await start()
    const { ada, bo, di } = world
    const id = await world.publish(bo, 'Bossy', { circles: [circle] })
    expect((await world.delivered(report(di, id))).recipients).toMatchObject([{ id: ada.did }])
    expect(await sendDirectly(di, bo, circleReport, { ...complaint, writer: bo.did, key: await keyOf(di, id) })).toBe('forbidden')
    expect(await entriesAt(bo)).toEqual([])
  })

  it('about the owner are refused', async () => {
    await using world = await start()
    const id = await world.publish(world.ada, 'Bossy', { circles: [circle] })
    await expect(report(world.di, id)).rejects.toMatchObject({ code: 'conflict' })
  })

  it('say that a post or a reply has changed', async () => {
    await using world = await start()
    const { bo, cy, di, delivered } = world
    for (const id of [post, reply]) await delivered(report(di, id))
    await delivered(cy.call('shares.edit', { share: post, comment: 'Nice weather' }))
    expect(await entriesAt(bo)).toMatchObject([
      { reply, changed: false },
      { text: 'Nice weather', changed: true },
    ])
    await delivered(cy.call('feed.edit-reply', { id: reply, text: 'In April' }))
    expect((await entriesAt(bo))[0]).toMatchObject({ text: 'In April', changed: true })
  })

  it('let a moderator remove a post that was kept from them, without showing its text', async () => {
    await using world = await start()
    const { bo, cy, di, delivered } = world
    const id = await world.publish(cy, 'An insult', { circles: [circle], except: [bo.did] })
    await delivered(report(di, id))
    expect(await entriesAt(bo)).toMatchObject([{ state: 'open', post: id }])
    expect(JSON.stringify(await entriesAt(bo))).not.toContain('insult')
    await delivered(remove(bo, id))
    expect(await postsAt(di)).not.toContain(id)
  })

  it.each(['dismissed', 'post-removed', 'member-removed'])('close for every moderator as %s', async (state) => {
    await using world = await start()
    const { ada, bo, cy, di, delivered } = world
    const { id } = await delivered(report(di, post))
    if (state === 'dismissed') await delivered(bo.call('circle-moderation.dismiss', { circle, report: id }))
    else if (state === 'post-removed') await delivered(remove(bo, post))
    else await delivered(bo.call('circles.remove', { circle, who: cy.did }))
    for (const moderator of [ada, bo]) expect((await entriesAt(moderator)).find((one) => one.id === id)?.state).toBe(state)
  })

  it('cannot be dismissed by a member', async () => {
    await using world = await start()
    const { ada, cy, di } = world
    const { id } = await world.delivered(report(di, post))
    await sendDirectly(cy, ada, reportDismissed, { circle, id, writer: cy.did, epoch: 1 })
    expect(await entriesAt(ada)).toMatchObject([{ state: 'open' }])
  })

  it('are limited for each sender, and write nothing to the log', async () => {
    await using world = await start()
    const { ada, cy, di } = world
    const events = async () => await nodeOf(ada).context.reader.get('SELECT count(*) AS events FROM event')
    const flood = (key: string) => sendDirectly(di, ada, circleReport, { ...complaint, writer: cy.did, key })
    await world.delivered(flood('first'))
    const before = await events()
    for (let n = 1; n < MAX_PER_SENDER; n++) expect(await flood(`key${n}`)).toBe('none')
    await flood('last')
    expect([(await ada.call('circle-moderation.list', { circle })).open, await events()]).toEqual([MAX_PER_SENDER, before])
  })
})

describe('a removal without the role', () => {
  it('is refused by the sender’s own node', async () => {
    await using world = await start()
    const id = await world.publish(world.ada, 'Rules', { circles: [circle] })
    await expect(remove(world.di, post)).rejects.toMatchObject({ code: 'forbidden' })
    await expect(remove(world.bo, id)).rejects.toMatchObject({ code: 'forbidden' })
    await expect(remove(world.ada, id)).rejects.toMatchObject({ code: 'forbidden' })
    await expect(remove(world.ada, 'a'.repeat(26))).rejects.toMatchObject({ code: 'not-found' })
  })

  it('hides and stores nothing when a member crafts it', async () => {
    await using world = await start()
    const { ada, bo, cy, di } = world
    const body = { ...request, writer: di.did, key: await keyOf(cy, question) }
    for (const member of [ada, bo]) {
      await world.delivered(sendDirectly(cy, member, postRemoving, body))
      expect([await postsAt(member), await recordsOf(member).count(removals)]).toEqual([[question, post], 0])
    }
  })

  it('does not reach the owner’s post when a moderator names another writer', async () => {
    await using world = await start()
    const { ada, bo, cy, di } = world
    const id = await world.publish(ada, 'Rules', { circles: [circle] })
    for (const writer of [cy.did, ada.did])
      for (const member of [ada, di])
        await world.delivered(sendDirectly(bo, member, postRemoving, { ...request, writer, key: await keyOf(bo, id) }))
    expect(await postsAt(di)).toContain(id)
  })

  it('erases nothing when a moderator signs the list', async () => {
    await using world = await start()
    const { bo, di } = world
    const signed = await nodeOf(bo).delivery.sign(bo.did, removalsStatement, {
      circle,
      version: 1,
      removed: [{ by: bo.did, ids: [post] }],
    })
    expect(await sendDirectly(bo, di, circleRemovals, { circle, signed })).toBe('forbidden')
    expect(await postsAt(di)).toContain(post)
  })

  it('does not reach a post outside the circle, even from the owner', async () => {
    await using world = await start()
    const { ada, cy, di } = world
    await world.follow(di, cy)
    const id = await world.publish(cy, 'Between us', { people: [di.did] })
    const signed = await nodeOf(ada).delivery.sign(ada.did, removalsStatement, {
      circle,
      version: 1,
      removed: [{ by: ada.did, ids: [id] }],
    })
    for (const member of [cy, di]) await world.delivered(sendDirectly(ada, member, circleRemovals, { circle, signed }))
    expect((await di.call('feed.thread', { id, stored: true })).post.text).toBe('Between us')
  })
})

it('keeps a post hidden when its writer claims that the removal was refused', async () => {
  await using world = await start()
  const { ada, bo, cy, di } = world
  await ada.stop()
  await world.delivered(remove(bo, post))
  await world.delivered(sendDirectly(cy, di, removalRefused, { circle, id: post, by: bo.did }))
  expect(await postsAt(di)).toEqual([question])
})

it('sends the reason for a removal only to the writer and the moderators', async () => {
  await using world = await start()
  await world.delivered(remove(world.bo, post, 'Advertising'))
  const reasons = world.machines.map(
    async (one) => (await recordsOf(one).get(removals, removalKey(circle, post)))?.request?.reason,
  )
  expect(await Promise.all(reasons)).toEqual(['Advertising', 'Advertising', 'Advertising', ''])
})
