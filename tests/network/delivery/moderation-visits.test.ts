/** A circle is kept in order through Postfix and Dovecot. No two nodes ever run together. */
import { expect, it } from 'vitest'
import { mailNode, session } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { feedIds } from '../../kit/social/feed.ts'

const noticesAt = async ({ call }: SocialNode) =>
  (await call('notifications.list', {})).items.map(({ kind, from }) => `${kind} ${from.name}`)

it('reports, removes and invites again by mail', { timeout: 400_000 }, async (context) => {
  await requires(context, 'mail')
  await using cleanup = new AsyncDisposableStack()
  const relays = [cleanup.use(await mailRelay())]
  async function stopped(handle: string): Promise<SocialNode> {
    const node = cleanup.use(await mailNode(handle, relays))
    await node.stop()
    return node
  }
  const [ada, bo, cy, di] = [await stopped('ada'), await stopped('bo'), await stopped('cy'), await stopped('di')]
  const visit = (node: SocialNode, work?: () => Promise<unknown>) => session(node, relays, work)
  let [circle, post, question, reply] = ['', '', '', '']
  const links: string[] = []
  const share = async ({ call }: SocialNode, comment: string) =>
    (await call('shares.create', { comment, policy: { circles: [circle] } })).id
  const entriesAt = async ({ call }: SocialNode) => (await call('circle-moderation.list', { circle })).items
  const repliesAt = async ({ call }: SocialNode) => (await call('feed.thread', { id: question, stored: true })).replies

  await visit(ada, async () => {
    circle = (await ada.call('circles.create', { name: 'Garden' })).id
    for (const _ of [bo, cy, di]) links.push((await ada.call('invites.create', { circle })).link)
  })
  for (const [n, member] of [bo, cy, di].entries()) await visit(member, () => member.call('invites.accept', { text: links[n] }))
  await visit(ada, () => ada.call('circles.set-role', { circle, who: bo.did, role: 'moderator' }))
  await visit(di, async () => {
    question = await share(di, 'When to sow leeks?')
  })
  await visit(cy, async () => {
    post = await share(cy, 'Buy pills')
    await share(cy, 'Nice weather')
    reply = (await cy.call('feed.reply', { id: question, text: 'Silly question' })).id
  })
  await visit(di, () => di.call('circle-moderation.report', { circle, id: post, comment: 'Spam' }))
  await visit(bo, async () => {
    expect(await noticesAt(bo)).toEqual(expect.arrayContaining(['circle-role ada', 'circle-report di']))
    expect(await entriesAt(bo)).toMatchObject([{ state: 'open', comment: 'Spam', text: 'Buy pills' }])
    for (const id of [post, reply]) await bo.call('circle-moderation.remove', { circle, id, reason: 'Unkind' })
  })

  // Neither the owner nor the writer has been on since.
  await visit(di, async () => {
    expect(await feedIds(di)).not.toContain(post)
    expect(await repliesAt(di)).toEqual([])
  })
  await visit(ada, async () => {
    expect((await entriesAt(ada)).map(({ state }) => state)).toEqual(['confirmed', 'confirmed', 'post-removed'])
  })
  await visit(cy, async () => {
    expect(await entriesAt(cy)).toMatchObject([
      { text: 'Silly question', reason: 'Unkind', state: 'confirmed' },
      { text: 'Buy pills', reason: 'Unkind', state: 'confirmed' },
    ])
    expect((await noticesAt(cy)).join()).not.toContain('report')
  })

  await visit(bo, () => bo.call('circles.remove', { circle, who: cy.did }))
  await visit(ada, async () => expect(await noticesAt(ada)).toContain('circle-member-removed bo'))
  await visit(cy, async () => expect(await noticesAt(cy)).toContain('circle-removed bo'))
  await visit(ada, () => ada.call('circles.invite', { circle, who: cy.did }))
  await visit(cy, async () => {
    await cy.call('circles.accept', { circle })
    post = await share(cy, 'Hello again')
  })
  await visit(ada)
  await visit(cy)
  await visit(di, async () => expect(await feedIds(di, { circle })).toEqual([post, question]))
  expect([ada, bo, cy, di].flatMap(({ errors }) => errors)).toEqual([])
})
