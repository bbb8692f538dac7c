/** A circle's owner and moderators remove posts and replies, and a removed member returns without their posts. */
import { describe, expect, it } from 'vitest'
import { removalKey } from '../../../node-core/social/circles/removals/removal.ts'
import { removals } from '../../../node-core/social/circles/removals/store.ts'
import { pinLists } from '../../../node-core/social/circles/store.ts'
import { hiddenPosts } from '../../../node-core/social/feed/timeline.ts'
import { recordsOf } from '../../kit/social/crafted.ts'
import { noticesOf, prepareModeratedCircle, repliesAt } from '../../kit/social/moderated-circle.ts'
import { widen } from '../../kit/social/widened.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, post, question, reply, start, postsAt, entriesAt, remove } = await prepareModeratedCircle()
const hits = async ({ call }: Machine, q: string) => (await call('search.find', { q, in: 'posts' })).items.length
const isKept = async (machine: Machine) => (await recordsOf(machine).get(hiddenPosts, post)) !== undefined
const MINUTE = 60_000

describe('a removed post', () => {
  it('is erased with its notifications, pin and search entries', async () => {
    await using world = await start()
    const { ada, bo, di, delivered } = world
    await delivered(ada.call('feed.pin', { id: post }))
    expect(await hits(di, 'walrus')).toBe(1)
    await delivered(remove(bo, post))
    for (const member of [ada, bo, di]) {
      expect([await postsAt(member), await hits(member, 'walrus'), await isKept(member)]).toEqual([[question], 0, false])
      expect(JSON.stringify(await member.call('notifications.list', {}))).not.toContain(post)
      expect(await recordsOf(member).get(pinLists, circle)).toMatchObject({ list: { posts: [] } })
    }
  })

  it('stays with its writer, who is told who removed it and why', async () => {
    await using world = await start()
    const { bo, cy } = world
    await cy.call('people.mute', { who: bo.did })
    await world.delivered(remove(bo, post, 'Advertising'))
    const by = { id: bo.did }
    expect(await noticesOf(cy, 'circle-post-removed')).toMatchObject([{ from: by, text: 'Advertising' }])
    expect((await cy.call('feed.thread', { id: post })).post).toMatchObject({
      text: 'Buy walrus pills',
      removal: { by, reason: 'Advertising' },
    })
    expect((await cy.call('shares.get', { share: post })).policy.circles).toEqual([])
  })

  it('is hidden but not erased while its writer and the owner are off', async () => {
    await using world = await start()
    const { ada, bo, cy, di, delivered } = world
    for (const machine of [ada, cy]) await machine.stop()
    expect(await delivered(remove(bo, post))).toMatchObject({ state: 'waiting' })
    expect([await postsAt(di), await hits(di, 'walrus'), await isKept(di)]).toEqual([[question], 0, true])
    await expect(di.call('feed.thread', { id: post })).rejects.toMatchObject({ code: 'not-found' })
    await ada.start()
    await world.wait(MINUTE)
    expect([await isKept(di), await entriesAt(bo)]).toMatchObject([false, [{ state: 'confirmed' }]])
  })

  it('is hidden from a member who has blocked the moderator', async () => {
    await using world = await start()
    const { ada, bo, di, delivered } = world
    await delivered(di.call('people.block', { who: bo.did }))
    await ada.stop()
    await delivered(remove(bo, post))
    expect(await postsAt(di)).toEqual([question])
  })

  it('comes back with its thread and its latest text if the owner had demoted the moderator', async () => {
    await using world = await start('off')
    const { ada, bo, cy, di, visit } = world
    await visit(di, () => di.call('feed.reply', { id: post, text: 'No thanks' }))
    await visit(bo, () => remove(bo, post))
    await visit(cy, () => cy.call('shares.edit', { share: post, comment: 'Sorry' }))
    await visit(di, async () => expect(await postsAt(di)).toEqual([question]))
    // The owner changes the role before reading the mail.
    const mail = ada.mailbox.splice(0)
    await visit(ada, () => ada.call('circles.set-role', { circle, who: bo.did, role: 'member' }))
    ada.mailbox.push(...mail)
    for (const machine of [ada, bo, cy, di]) await visit(machine)
    for (const machine of [ada, bo, cy, di]) await machine.start()
    for (const member of [ada, bo, di])
      expect((await member.call('feed.thread', { id: post, stored: true })).post.text).toBe('Sorry')
    expect([await repliesAt(di, post), await isKept(di)]).toEqual([['No thanks'], false])
    expect([await noticesOf(cy, 'circle-post-removed'), await noticesOf(bo, 'circle-removal-refused')]).toMatchObject([[], [{}]])
  })

  it('is erased if its writer revokes it while it is hidden', async () => {
    await using world = await start()
    await world.ada.stop()
    await world.delivered(remove(world.bo, post))
    await world.delivered(world.cy.call('shares.revoke', { share: post }))
    expect(await isKept(world.di)).toBe(false)
  })

  it('does not return through an edit that its writer makes before hearing of it', async () => {
    await using world = await start('off')
    const { ada, bo, cy, di, visit } = world
    await visit(ada, () => remove(ada, post))
    await visit(di)
    cy.mailbox.length = 0
    await visit(cy, () => cy.call('shares.edit', { share: post, comment: 'Still for sale' }))
    for (const member of [bo, di]) await visit(member, async () => expect(await postsAt(member)).toEqual([question]))
  })

  it('does not reach someone who joins later and gets the history', async () => {
    await using world = await start()
    const { ada, di, delivered } = world
    await delivered(di.call('circles.leave', { circle }))
    await delivered(ada.call('circles.edit', { circle, history: true }))
    await delivered(remove(ada, post))
    await world.join(ada, circle, di)
    await world.wait(MINUTE)
    expect(await postsAt(di)).toEqual([])
    expect(await recordsOf(di).get(removals, removalKey(circle, post))).toMatchObject({ state: 'confirmed' })
  })

  it.each(['ada', 'cy', 'di'] as const)('stays out after %s restores an earlier backup', async (name) => {
    await using world = await start()
    const restore = await world.backUp(world[name])
    await world.delivered(remove(world.bo, post))
    await restore()
    await world.wait(10 * MINUTE)
    for (const member of world.machines) expect(await postsAt(member)).toEqual([question])
  })

  it('is confirmed although the owner never got the moderator’s mail', async () => {
    await using world = await start('off')
    const { ada, bo, visit } = world
    await visit(bo, () => remove(bo, post))
    ada.mailbox.length = 0
    for (const machine of [ada, bo]) await machine.start()
    await world.wait(120 * MINUTE)
    expect(await entriesAt(ada)).toMatchObject([{ id: post, state: 'confirmed' }])
  })
})

describe('a stored post with several audiences', () => {
  const textAt = async ({ call }: Machine) => (await call('feed.thread', { id: post, stored: true })).post.text

  it('stays with a named person outside the circle', async () => {
    await using world = await start()
    const { ada, bo, cy, di, delivered } = world
    await delivered(di.call('circles.leave', { circle }))
    await world.follow(di, cy)
    await delivered(widen(cy, post, { people: [di.did] }))
    await delivered(remove(bo, post))
    await world.wait(10 * MINUTE)
    for (const member of [ada, bo]) expect(await postsAt(member)).toEqual([])
    expect(await textAt(di)).toBe('Buy walrus pills')
    expect((await cy.call('shares.get', { share: post })).policy).toMatchObject({ circles: [], people: [di.did] })
  })

  it('stays with a member whom it also names', async () => {
    await using world = await start()
    const { ada, bo, cy, di, delivered } = world
    await world.follow(di, cy)
    await delivered(widen(cy, post, { people: [di.did] }))
    await delivered(remove(bo, post))
    await world.wait(10 * MINUTE)
    for (const member of [ada, bo, di]) expect(await postsAt(member)).toEqual([question])
    expect(await textAt(di)).toBe('Buy walrus pills')
  })

  it('stays in its other circle', async () => {
    await using world = await start()
    const { ada, bo, cy, di, delivered } = world
    const other = await world.circleOf(cy, 'Pills', [di])
    await delivered(widen(cy, post, { circles: [circle, other] }))
    await delivered(remove(bo, post))
    await world.wait(10 * MINUTE)
    for (const member of [ada, bo, di]) expect(await postsAt(member)).toEqual([question])
    expect((await di.call('feed.list', { circle: other })).items).toMatchObject([{ id: post }])
  })
})

describe('a saved copy of a removed post', () => {
  const share = ({ call }: Machine, copy: string) =>
    call('shares.create', { comment: 'Look', items: [copy], policy: { circles: [circle] } })

  it.each(['confirmed', 'waiting'])('cannot go back to the circle while the removal is %s', async (state) => {
    await using world = await start()
    const { ada, bo, cy, di } = world
    const { id: copy } = await di.call('feed.save', { id: post })
    for (const machine of state === 'waiting' ? [ada, cy] : [cy]) await machine.stop()
    await world.delivered(remove(bo, post))
    expect(await entriesAt(bo)).toMatchObject([{ state }])
    await expect(share(di, copy)).rejects.toMatchObject({ code: 'saved-copy' })
  })

  it('leaves a post that already holds it, although its writer is off', async () => {
    await using world = await start()
    const { ada, bo, cy, di, delivered } = world
    const { id } = await delivered(share(di, (await di.call('feed.save', { id: post })).id))
    expect(JSON.stringify(await ada.call('posts.open', { post: id }))).toContain('walrus')
    await cy.stop()
    await delivered(remove(bo, post))
    await world.wait(MINUTE)
    for (const member of [ada, bo])
      expect(await member.call('posts.open', { post: id })).toEqual({ comment: 'Look', units: [], attachments: [] })
  })

  it('stays in a post that already holds it if the removal is refused', async () => {
    await using world = await start()
    const { ada, bo, cy, di, delivered, visit } = world
    const { id } = await delivered(share(di, (await di.call('feed.save', { id: post })).id))
    await ada.stop()
    await delivered(remove(bo, post))
    await delivered(di.call('shares.edit', { share: id, comment: 'Look again' }))
    for (const machine of [bo, cy, di]) await machine.stop()
    const mail = ada.mailbox.splice(0)
    await visit(ada, () => ada.call('circles.set-role', { circle, who: bo.did, role: 'member' }))
    ada.mailbox.push(...mail)
    for (const machine of world.machines) await machine.start()
    await world.wait(MINUTE)
    expect(await postsAt(di)).toContain(post)
    expect(JSON.stringify(await bo.call('posts.open', { post: id }))).toContain('walrus')
  })
})

describe('a removed reply', () => {
  it.each(['confirmed', 'waiting'])('loses its kept text if its writer deletes it while the removal is %s', async (state) => {
    await using world = await start()
    const { ada, bo, cy, delivered } = world
    if (state === 'waiting') await ada.stop()
    await delivered(remove(bo, reply))
    expect(await entriesAt(cy)).toMatchObject([{ state, text: 'Silly narwhal question' }])
    await delivered(cy.call('feed.delete-reply', { id: reply }))
    // A start applies every removal again.
    await cy.stop()
    for (const machine of state === 'waiting' ? [ada, cy] : [cy]) await machine.start()
    await world.wait(MINUTE)
    const entries = await entriesAt(cy)
    expect(entries).toMatchObject([{ reply, state: 'confirmed' }])
    expect(JSON.stringify(entries)).not.toContain('narwhal')
  })

  it('leaves the thread of everyone, and stays in its writer’s list', async () => {
    await using world = await start()
    const { bo, cy, di } = world
    await world.delivered(remove(bo, reply, 'Rude'))
    for (const member of world.machines) expect(await repliesAt(member, question)).toEqual([])
    expect([await hits(di, 'narwhal'), await noticesOf(di, 'reply')]).toEqual([0, []])
    expect(await entriesAt(cy)).toMatchObject([{ reply, from: { id: bo.did }, reason: 'Rude', text: 'Silly narwhal question' }])
    expect(await entriesAt(di)).toEqual([])
  })

  it('stays in its writer’s list if the deletion by the post’s author arrives first', async () => {
    await using world = await start('off')
    const { ada, cy, di, visit } = world
    await visit(ada, () => remove(ada, reply))
    const mail = cy.mailbox.splice(0)
    await visit(di)
    await visit(cy, async () => expect(await repliesAt(cy, question)).toEqual([]))
    cy.mailbox.push(...mail)
    await visit(cy, async () => expect(await entriesAt(cy)).toMatchObject([{ text: 'Silly narwhal question' }]))
  })

  it('stays hidden after an edit, and returns if the removal is refused', async () => {
    await using world = await start('off')
    const { ada, bo, cy, di, visit } = world
    await visit(bo, () => remove(bo, reply))
    await visit(cy, () => cy.call('feed.edit-reply', { id: reply, text: 'In April' }))
    await visit(di, async () => {
      expect([await repliesAt(di, question), await hits(di, 'April')]).toEqual([[], 0])
      expect((await di.call('feed.thread', { id: question, stored: true })).post.replies).toBe(0)
    })
    const mail = ada.mailbox.splice(0)
    await visit(ada, () => ada.call('circles.set-role', { circle, who: cy.did, role: 'moderator' }))
    ada.mailbox.push(...mail)
    for (const machine of [ada, di, bo])
      await visit(machine, async () => expect(await repliesAt(machine, question)).toEqual(['In April']))
  })

  it('can be one that a former member left behind', async () => {
    await using world = await start()
    await world.delivered(world.bo.call('circles.remove', { circle, who: world.cy.did }))
    await world.delivered(remove(world.bo, reply))
    expect(await repliesAt(world.di, question)).toEqual([])
  })
})

describe('members', () => {
  it('names the moderator to a removed member and to the owner', async () => {
    await using world = await start()
    const { ada, bo, cy } = world
    await world.delivered(bo.call('circles.remove', { circle, who: cy.did }))
    expect(await noticesOf(cy, 'circle-removed')).toMatchObject([{ from: { id: bo.did } }])
    expect(await noticesOf(ada, 'circle-member-removed')).toMatchObject([{ from: { id: bo.did }, text: 'cy' }])
  })

  it('tells a member of a new role', async () => {
    await using world = await start()
    expect(await noticesOf(world.bo, 'circle-role')).toMatchObject([{ from: { id: world.ada.did }, text: 'moderator' }])
    expect(await noticesOf(world.cy, 'circle-role')).toEqual([])
  })

  it('lets a removed member return without their earlier posts', async () => {
    await using world = await start()
    const { ada, cy, di } = world
    await world.delivered(ada.call('circles.remove', { circle, who: cy.did }))
    await world.join(ada, circle, cy)
    const again = await world.publish(cy, 'Hello again', { circles: [circle] })
    await world.wait(10 * MINUTE)
    for (const member of [ada, di]) expect(await postsAt(member)).toEqual([again, question])
    expect(await cy.call('shares.get', { share: post })).toMatchObject({
      content: { comment: 'Buy walrus pills' },
      noRecipients: 'withdrawn',
      policy: { circles: [] },
    })
  })
})
