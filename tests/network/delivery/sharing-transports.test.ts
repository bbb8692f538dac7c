/** One journey through circles, consent, replies and withdrawal, on each transport. */
import { expect, it } from 'vitest'
import type { NodeClient } from '../../../node-core/bin/client/client.ts'
import { peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'

type Start = (handle: string, first: SocialNode | undefined) => Promise<[SocialNode, NodeClient]>
const alone = (node: SocialNode): [SocialNode, NodeClient] => [node, node.client()]
const transports: Record<string, Start> = {
  async local(handle, first) {
    if (!first) return alone(await socialNode({ handle }))
    const client = first.client((await first.call('accounts.create', {})).did)
    await client.call('profile.set', { handle })
    return [first, client]
  },
  https: async (handle) => alone(await socialNode({ handle })),
  libp2p: async (handle) => alone(await socialNode({ handle, settings: peerSettings })),
}

it.each(Object.entries(transports))(
  'delivers a share only after a person named in the share consents, and removes it on withdrawal (transport: %s)',
  async (_name, start) => {
    await using cleanup = new AsyncDisposableStack()
    const nodes: SocialNode[] = []
    async function user(handle: string) {
      const [node, { call }] = await start(handle, nodes[0])
      if (!nodes.includes(node)) nodes.push(cleanup.use(node))
      return { call, link: (await call('delivery.invite', {})).link }
    }
    const [ada, bo, cy] = [await user('ada'), await user('bo'), await user('cy')]
    async function delivered<T>(action: Promise<T>): Promise<T> {
      const result = await action
      await settled(...nodes)
      return result
    }
    const feedOfBo = async () => (await bo.call('feed.list', {})).items.map(({ text }) => text)

    const { id: circle } = await ada.call('circles.create', { name: 'Friends' })
    await delivered(ada.call('circles.invite', { circle, who: bo.link }))
    await delivered(bo.call('circles.accept', { circle }))
    const { id } = await delivered(
      ada.call('shares.create', { comment: 'Joint work', stakeholders: [cy.link], policy: { circles: [circle] } }),
    )
    expect(await feedOfBo()).toEqual([])
    await delivered(cy.call('consents.answer', { share: id, answer: 'granted' }))
    expect(await feedOfBo()).toEqual(['Joint work'])

    await delivered(bo.call('feed.reply', { id, text: 'Well done' }))
    await delivered(bo.call('feed.like', { id }))
    expect(await ada.call('feed.thread', { id })).toMatchObject({ post: { likes: 1 }, replies: [{ text: 'Well done' }] })
    await delivered(ada.call('shares.edit', { share: id, policy: { permissions: { save: false } } }))
    await expect(bo.call('feed.save', { id })).rejects.toMatchObject({ code: 'forbidden' })

    await delivered(cy.call('consents.answer', { share: id, answer: 'withdrawn' }))
    expect(await feedOfBo()).toEqual([])
    expect(nodes.flatMap(({ errors }) => errors)).toEqual([])
  },
)
