/** Reconciliation with a member whose node sends altered, false or forbidden things. The tests build on each other. */
import { decode, encode } from '@ipld/dag-cbor'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { rosterRequest } from '../../node-core/features/circles/messages.ts'
import { compareRequest, fetchRequest, summaryRequest } from '../../node-core/features/reconcile/messages.ts'
import { defineRequest } from '../../node-core/network/delivery/index.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds, joinCircle, publish } from '../kit/social/feed.ts'

let owner: SocialNode
let ada: SocialNode
let faulty: SocialNode
let circle: string
let scope: string
/** The reply that an honest member would give for the circle's first post. */
let page: z.output<typeof fetchRequest.reply>
let post: string

const fetchAll = (asker: SocialNode, from: SocialNode) =>
  asker.delivery.request(asker.did, from.did, fetchRequest, { scope, prefixes: [''], have: new Uint8Array(), after: '' })
const answerWith = (type: string, reply: unknown) =>
  faulty.delivery.answer(defineRequest(type, z.unknown(), z.unknown()), () => reply)
async function problemsAfter(reply: unknown): Promise<string[]> {
  answerWith(fetchRequest.type, reply)
  await ada.call('reconcile.run', {})
  return (await ada.call('reconcile.status', {})).problems.map(({ error }) => error)
}

beforeAll(async () => {
  ;[owner, ada, faulty] = await Promise.all([
    socialNode({ handle: 'owner' }),
    socialNode({ handle: 'ada' }),
    socialNode({ handle: 'faulty' }),
  ])
  circle = await circleOf(owner, 'Friends', [ada, faulty])
  scope = `circle ${circle}`
  await ada.stop()
  post = (await owner.call('shares.create', { comment: 'Genuine', policy: { circles: [circle] } })).id
  await vi.waitFor(async () => expect(await feedIds(faulty)).toEqual([post]), 30_000)
  page = await fetchAll(owner, faulty)
  await owner.stop()
  await ada.start()
  answerWith(summaryRequest.type, [['items', scope, 'different']])
})
afterAll(async () => {
  await Promise.all([owner, ada, faulty].map((node) => node.close()))
  expect([owner, ada].flatMap(({ errors }) => errors)).toEqual([])
})

it('rejects a post that was altered by the member who forwarded it', async () => {
  const [item] = page.items
  const body = decode<{ post: { content: { comment: string } } }>(item?.body ?? new Uint8Array())
  body.post.content.comment = 'Altered'
  expect(await problemsAfter({ items: [{ ...item, body: encode(body) }], more: false })).toEqual(['proof-invalid'])
  expect(await feedIds(ada)).toEqual([])
})

it('reports a member who lists a post in its reconciliation summary but does not send it', async () => {
  expect(await problemsAfter({ items: [], more: false })).toEqual(['summary-invalid'])
})

it('accepts an unaltered forwarded post, and reports a member who forwards it again', async () => {
  expect(await problemsAfter(page)).toEqual([])
  expect(await feedIds(ada)).toEqual([post])
  expect(await problemsAfter(page)).toEqual(['envelope-replayed'])
})

it('ignores a forwarded copy of a revoked post', async () => {
  await owner.start()
  await owner.call('shares.revoke', { share: post })
  await settled(owner)
  await problemsAfter(page)
  expect(await feedIds(ada)).toEqual([])
})

it('rejects an oversized reconciliation summary and overlapping tree branches, and keeps delivering', async () => {
  answerWith(
    summaryRequest.type,
    Array.from({ length: 1001 }, (_, n) => ['items', `scope ${n}`, '']),
  )
  expect(await problemsAfter(page)).toEqual(['summary-invalid'])
  const overlapping = { scope, prefixes: ['', 'a'], have: new Uint8Array(), after: '' }
  await expect(faulty.delivery.request(faulty.did, ada.did, fetchRequest, overlapping)).rejects.toMatchObject({
    code: 'summary-invalid',
  })
  const next = await publish(faulty, 'Still here', { circles: [circle] })
  expect(await feedIds(ada)).toEqual([next])
})

it('does not forward posts that exclude people or have view limits, or posts from before a member joined', async () => {
  await using late = await socialNode({ handle: 'late' })
  await joinCircle(owner, circle, late)
  await publish(owner, 'Not for the newcomer', { circles: [circle], except: [late.did] })
  await publish(owner, 'Once', { circles: [circle], maxViews: 1 })
  expect(await fetchAll(late, ada)).toEqual({ items: [], more: false })
  await owner.call('circles.remove', { circle, who: late.did })
  await settled(owner, ada, faulty, late)
})

it('gives a removed member neither history nor the member list', async () => {
  await owner.call('circles.remove', { circle, who: faulty.did })
  await settled(owner, ada, faulty)
  const refused = { code: 'not-a-member' }
  await expect(fetchAll(faulty, ada)).rejects.toMatchObject(refused)
  await expect(faulty.delivery.request(faulty.did, ada.did, compareRequest, { scope, nodes: [] })).rejects.toMatchObject(refused)
  await expect(faulty.delivery.request(faulty.did, ada.did, rosterRequest, { circle })).rejects.toMatchObject(refused)
  const summary = await faulty.delivery.request(faulty.did, ada.did, summaryRequest, { digest: '', isAnswer: true })
  expect(JSON.stringify(summary)).not.toContain(circle)
})
