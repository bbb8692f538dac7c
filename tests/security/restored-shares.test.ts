/** A restored node shows nothing old to anyone new until the user confirms it. `tests/social/closing.test.ts` has the links. */
import { describe, expect, it } from 'vitest'
import { restoredLinkStates } from '../../node-core/social/reconcile/index.ts'
import { soon } from '../kit/mail/nodes.ts'
import { backUp } from '../kit/nodes/restores.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, joinCircle, publish, replyTexts } from '../kit/social/feed.ts'

/** The status, and the planted words on the page. */
async function page(node: SocialNode, path: string, accept = 'text/html') {
  const answer = await fetch(node.url + path, { headers: { accept } })
  return [answer.status, ...new Set((await answer.text()).match(/zq[a-z]+/g))]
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
