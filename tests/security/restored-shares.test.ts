/** A restored node shows nothing old to anyone new until the user confirms it. `tests/social/sharing/closing.test.ts` has the links. */
import { describe, expect, it } from 'vitest'
import { messagesHeldByRestore } from '../../node-core/network/delivery/index.ts'
import { restoredLinkStates } from '../../node-core/social/reconcile/index.ts'
import { soon } from '../kit/mail/nodes.ts'
import { backUp } from '../kit/nodes/restores.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, joinCircle, publish, replyTexts } from '../kit/social/feed.ts'

/** The status, and the planted words on the page. */
async function page(node: SocialNode, path: string, accept = 'text/html') {
  const answer = await fetch(node.url + path, { headers: { accept } })
  return [answer.status, ...new Set((await answer.text()).match(/\bzq[a-z]{3,8}\b/g))]
}
/** Resolves once the node has made itself the home node. */
async function restore(node: SocialNode, backup: Awaited<ReturnType<typeof backUp>>): Promise<void> {
  await backup.restore()
  await soon(async () => (await page(node, '/@ada'))[0]).toBe(200)
}
const confirm = (node: SocialNode) => node.call('shares.keep-links', {})
const problems = async (node: SocialNode) =>
  (await node.call('problems.list', {})).items.filter(({ kind }) => kind === 'posts-restored').length

describe('a public post from the backup', () => {
  it.each([
    ['revoked', (ada: SocialNode, share: string) => ada.call('shares.revoke', { share }), [404]],
    ['corrected', (ada: SocialNode, share: string) => ada.call('shares.edit', { share, comment: 'zqright' }), [200, 'zqright']],
  ])('has no page until it is confirmed, because it may have been %s', async (_, change, confirmed) => {
    await using ada = await socialNode({ handle: 'ada' })
    const [old, kept] = [await publish(ada, 'zqwrong'), await publish(ada, 'zqkept')]
    await using backup = await backUp(ada)
    await change(ada, old)
    await restore(ada, backup)
    await publish(ada, 'zqnew')
    for (const accept of ['text/html', 'application/activity+json'])
      expect(await page(ada, `/@ada/${old}`, accept)).toEqual([503])
    expect([await page(ada, '/@ada'), await problems(ada)]).toEqual([[200, 'zqnew'], 1])
    await change(ada, old)
    await confirm(ada)
    expect([await page(ada, `/@ada/${old}`), await page(ada, `/@ada/${kept}`)]).toEqual([confirmed, [200, 'zqkept']])
    expect(await problems(ada)).toBe(0)
  })

  it('tells a visitor on a web page to try again later', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    const old = await publish(ada, 'Old')
    await using backup = await backUp(ada)
    await restore(ada, backup)
    for (const path of ['acu', '@ada']) {
      const answer = await fetch(`${ada.url}/${path}/${old}`, { headers: { accept: 'text/html' } })
      expect([answer.status, await answer.text()]).toEqual([503, expect.stringContaining('<p>Try again later.</p>')])
    }
  })

  it('stays with its readers, and reaches a new follower only once it is confirmed', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await using cy = await socialNode({ handle: 'cy' })
    await follow(bo, ada)
    const old = await publish(ada, 'Old')
    await ada.call('feed.reply', { id: old, text: 'More' })
    await settled(ada, bo)
    await using backup = await backUp(ada)
    await restore(ada, backup)
    await follow(cy, ada)
    const fresh = await publish(ada, 'New')
    await soon(() => feedIds(cy)).toEqual([fresh])
    await settled(ada, bo, cy)
    expect([await feedIds(cy), await replyTexts(bo, old), await feedIds(bo)]).toEqual([[fresh], ['More'], [fresh, old]])
    await confirm(ada)
    await soon(async () => (await feedIds(cy)).sort()).toEqual([fresh, old].sort())
  })

  it('is served in the version that a follower returns', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await follow(bo, ada)
    const share = await publish(ada, 'zqwrong')
    await using backup = await backUp(ada)
    await ada.call('shares.edit', { share, comment: 'zqright' })
    await settled(ada, bo)
    await restore(ada, backup)
    await soon(() => page(ada, `/@ada/${share}`)).toEqual([200, 'zqright'])
  })

  it('keeps its page if release 0.10.0 made the restore', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    const share = await publish(ada, 'zqkept')
    await using backup = await backUp(ada)
    await restore(ada, backup)
    await ada.context.writer.execute([{ sql: 'UPDATE restored SET links = ?', parameters: [restoredLinkStates.closed] }])
    await soon(async () => [await page(ada, `/@ada/${share}`), await problems(ada)]).toEqual([[200, 'zqkept'], 0])
  })
})

it('gives a new member a circle’s earlier post only once it is confirmed', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  const circle = await circleOf(ada, 'Garden', [], true)
  const old = await publish(ada, 'Old', { circles: [circle] })
  await using backup = await backUp(ada)
  await restore(ada, backup)
  // The member list has a hold of its own, which ends by itself.
  await soon(() => joinCircle(ada, circle, bo).then(() => 'joined')).toBe('joined')
  const fresh = await publish(ada, 'New', { circles: [circle] })
  await soon(() => feedIds(bo)).toEqual([fresh])
  await settled(ada, bo)
  expect(await feedIds(bo)).toEqual([fresh])
  await confirm(ada)
  await soon(async () => (await feedIds(bo)).sort()).toEqual([fresh, old].sort())
})

it('sends a scheduled share from the backup only once it is confirmed, and a draft when the user does', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  await follow(bo, ada)
  const starts = Date.now() + 4000
  const scheduled = await publish(ada, 'Scheduled', { people: [bo.address], starts })
  const { id: draft } = await ada.call('shares.create', { comment: 'Draft', draft: true })
  await using backup = await backUp(ada)
  await ada.call('shares.revoke', { share: scheduled })
  await restore(ada, backup)
  await expect.poll(() => Date.now(), { timeout: 10_000 }).toBeGreaterThan(starts)
  await ada.call('shares.confirm', { share: draft, policy: { people: [bo.address] } })
  await soon(() => feedIds(bo)).toEqual([draft])
  await settled(ada, bo)
  expect([await feedIds(bo), (await ada.call('shares.get', { share: scheduled })).state]).toEqual([[draft], 'scheduled'])
  await confirm(ada)
  await soon(() => feedIds(bo)).toHaveLength(2)
})

describe('what was still queued in the backup', () => {
  const chatTexts = async (node: SocialNode) => {
    const [chat] = (await node.call('chats.list', {})).items
    return chat ? (await node.call('chats.messages', { chat: chat.id })).items.map(({ text }) => text).sort() : []
  }
  async function friends(ada: SocialNode, bo: SocialNode): Promise<void> {
    await Promise.all([follow(bo, ada), follow(ada, bo)])
    await settled(ada, bo)
  }
  /** Bo returns, and each asks the other for what is missing. */
  async function meet(ada: SocialNode, bo: SocialNode): Promise<void> {
    await bo.start()
    await ada.call('delivery.retry', {})
    for (const node of [bo, ada]) {
      await node.call('reconcile.run', {})
      await settled(ada, bo)
    }
  }

  it.each([
    ['public', () => ({ public: true })],
    ['private', (bo: SocialNode) => ({ people: [bo.did] })],
  ])('does not deliver a %s post that was revoked later', async (_, policy) => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await friends(ada, bo)
    await bo.stop()
    const queue = async (comment: string) => (await ada.call('shares.create', { comment, policy: policy(bo) })).id
    const [regretted, kept] = [await queue('Regretted'), await queue('Kept')]
    await ada.node.idle()
    await using backup = await backUp(ada)
    await ada.call('shares.revoke', { share: regretted })
    await restore(ada, backup)
    await meet(ada, bo)
    const fresh = await publish(ada, 'New', policy(bo))
    await settled(ada, bo)
    expect([await feedIds(bo), (await ada.call('shares.restored-links', {})).messages]).toEqual([[fresh], 2])
    await ada.call('shares.revoke', { share: regretted })
    await confirm(ada)
    await settled(ada, bo)
    expect((await feedIds(bo)).sort()).toEqual([fresh, kept].sort())
  })

  it.each(['ada', 'bo'])('delivers a reply to %s’s post only once it is confirmed', async (author) => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await friends(ada, bo)
    const id = await publish(author === 'ada' ? ada : bo, 'A question')
    await settled(ada, bo)
    await bo.stop()
    await ada.call('feed.reply', { id, text: 'Queued' })
    const { device } = ada.context.accountOf(ada.did)
    await using backup = await backUp(ada)
    await restore(ada, backup)
    // The lost computer has signed the reply, which is therefore signed again.
    if (author === 'bo') await ada.call('devices.revoke', { device })
    await meet(ada, bo)
    expect([await replyTexts(bo, id), await problems(ada)]).toEqual([[], 1])
    await confirm(ada)
    await soon(() => replyTexts(bo, id)).toEqual(['Queued'])
  })

  it('delivers a chat message only once it is confirmed, and a new one at once', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await friends(ada, bo)
    const { id: chat } = await ada.call('chats.open', { who: bo.did })
    await ada.call('chats.send', { chat, text: 'First' })
    await settled(ada, bo)
    await bo.stop()
    await ada.call('chats.send', { chat, text: 'Queued' })
    await using backup = await backUp(ada)
    await restore(ada, backup)
    await meet(ada, bo)
    await ada.call('chats.send', { chat, text: 'New' })
    await soon(() => chatTexts(bo)).toContain('New')
    await settled(ada, bo)
    expect([await chatTexts(bo), await problems(ada)]).toEqual([['First', 'New'], 1])
    await confirm(ada)
    await soon(() => chatTexts(bo)).toEqual(['First', 'New', 'Queued'])
  })

  it('is never delivered if a merge shows that it was deleted', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await friends(ada, bo)
    const id = await publish(bo, 'A question')
    await settled(ada, bo)
    await bo.stop()
    const regretted = await ada.call('feed.reply', { id, text: 'Regretted' })
    await ada.call('feed.reply', { id, text: 'Kept' })
    await using backup = await backUp(ada)
    await ada.call('feed.delete-reply', { id: regretted.id })
    await backup.merge()
    const held = await messagesHeldByRestore(ada.context.records(ada.did), await ada.delivery.heldBackup(ada.did))
    expect(held.map(({ type }) => type)).toEqual(['feed.reply'])
    await confirm(ada)
    await meet(ada, bo)
    expect(await replyTexts(bo, id)).toEqual(['Kept'])
  })
})

describe('the profile from the backup', () => {
  const seenBy = async (node: SocialNode, who: SocialNode) =>
    JSON.stringify(await node.call('people.get', { person: who.did })).match(/\bzq[a-z]{3,8}\b/g) ?? []

  it('shows a visitor and a new follower only its handle until it is confirmed', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await ada.call('profile.set', { name: 'zqname', bio: 'zqbio' })
    await using backup = await backUp(ada)
    await restore(ada, backup)
    await follow(bo, ada)
    await publish(ada, 'New')
    await settled(ada, bo)
    for (const accept of ['text/html', 'application/activity+json']) expect(await page(ada, '/@ada', accept)).toEqual([200])
    expect([await seenBy(bo, ada), await problems(ada)]).toEqual([[], 1])
    expect((await ada.call('profile.get', {})).profile).toMatchObject({ name: 'zqname', bio: 'zqbio' })
    await confirm(ada)
    expect(await page(ada, '/@ada')).toEqual([200, 'zqname', 'zqbio'])
    await soon(() => seenBy(bo, ada)).toEqual(['zqname', 'zqbio'])
  })

  it('stays with a friend who has it', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await ada.call('profile.set', { name: 'zqname' })
    await follow(bo, ada)
    await using backup = await backUp(ada)
    await restore(ada, backup)
    await follow(ada, bo)
    await settled(ada, bo)
    expect(await seenBy(bo, ada)).toEqual(['zqname'])
  })

  it('is public once the user has corrected it', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await ada.call('profile.set', { bio: 'zqwrong' })
    await using backup = await backUp(ada)
    await restore(ada, backup)
    await ada.call('profile.set', { bio: 'zqright' })
    expect([await page(ada, '/@ada'), await problems(ada)]).toEqual([[200, 'zqright'], 0])
  })
})

it('serves no public reply from the backup until it is confirmed', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  await follow(ada, bo)
  const id = await publish(bo, 'A question')
  await soon(() => feedIds(ada)).toEqual([id])
  const reply = await ada.call('feed.reply', { id, text: 'zqreply' })
  await using backup = await backUp(ada)
  await restore(ada, backup)
  await soon(async () => [await page(ada, `/@ada/${reply.id}`), await problems(ada)]).toEqual([[503], 1])
  expect(await ada.call('shares.restored-links', {})).toMatchObject({ items: [], replies: 1 })
  await confirm(ada)
  expect(await page(ada, `/@ada/${reply.id}`)).toEqual([200, 'zqreply'])
})
