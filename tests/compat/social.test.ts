/** The social data and wire formats of every release that recorded them. */
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { decode } from '@ipld/dag-cbor'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { directDialer } from '../../node-core/adapters/web/connections.ts'
import { openLinkPackage } from '../../node-core/contract/social/share-package.ts'
import { readShareFile } from '../../node-core/library/share-file/index.ts'
import { outboxMessages } from '../../node-core/network/delivery/outbound/outbox-records.ts'
import { cardInInvite, verifyCard } from '../../node-core/network/delivery/wire/card.ts'
import { type WireSamples, wireKinds } from '../../resources/site/wire-kinds.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { feedIds, publish, replyTexts } from '../kit/social/feed.ts'
import { image } from './scenario.ts'
import { socialSnapshot } from './snapshot.ts'

const kinds = await wireKinds(join(import.meta.dirname, '../..'))

/** Release 0.10.0 sends none of these. */
const droppedTypes = new Set([
  'chats.get-roster',
  'chats.restored',
  'circle.get-roster',
  'circle.key',
  'circle.key-wanted',
  'circle.refresh',
  'people.get-relations',
  'post.knows-additions',
  'reconcile.compare',
  'reconcile.fetch',
])

describe.each(globSync('*/social.json.gz', { cwd: import.meta.dirname }).map(dirname))(
  'compatibility of social data with release %s',
  (release) => {
    const fixture = (name: string) => join(import.meta.dirname, release, name)
    const unzipped = (name: string) => gunzipSync(readFileSync(fixture(name)))
    const made = JSON.parse(unzipped('social.json.gz').toString())
    const samples: WireSamples = JSON.parse(unzipped('wire.json.gz').toString())
    const invite = readFileSync(fixture('invite.txt'), 'utf8').trim()

    // Envelopes, queued messages and cached posts expire, so every test starts a minute after the recording.
    beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true }))
    afterEach(() => void vi.useRealTimers())

    /** Opens recorded stores under their recorded URLs. Connections to those URLs go to the ports that the nodes have now. */
    function upgradedNodes() {
      const ports = new Map<number, number>()
      return async (name: 'ada' | 'bo'): Promise<SocialNode> => {
        const { origin } = made[name]
        const node = await socialNode({
          settings: { publicUrl: origin },
          prepare: async (data) =>
            execFileSync('tar', ['-xzf', fixture(name === 'ada' ? 'store.tar.gz' : 'friend-store.tar.gz'), '-C', data]),
          keychain: openQuickKeychain,
          outbound: {
            async dial(target, signal) {
              const port = ports.get(target.port)
              if (!port) throw new Error('That node is not running.')
              return directDialer({ ...target, port }, signal)
            },
          },
        })
        ports.set(Number(new URL(origin).port), Number(new URL(node.url).port))
        return node
      }
    }
    const imageOf = async (node: SocialNode, post: string) =>
      buffer((await node.client().download('posts.file', { post, index: 0 })).bytes)

    it.each(['ada', 'bo'] as const)('opens user %s’s old store with all of its social data intact', async (name) => {
      await using node = await upgradedNodes()(name)
      expect(await socialSnapshot(node)).toMatchObject(made[name].shows)
      expect(await imageOf(node, made.circlePost)).toEqual(image)
      expect(node.errors).toEqual([])
    })

    it('delivers a share queued before the upgrade, and new posts and messages in the existing circle and chat', async () => {
      const start = upgradedNodes()
      await using bo = await start('bo')
      await using ada = await start('ada')
      await ada.call('delivery.retry', {})
      await expect.poll(() => feedIds(bo)).toContain(made.queuedPost)
      expect(await imageOf(bo, made.publicPost)).toEqual(image)

      for (const [author, reader] of [
        [ada, bo],
        [bo, ada],
      ] as const) {
        const id = await publish(author, 'After the upgrade', { circles: [made.circle] })
        await reader.call('feed.reply', { id, text: 'Still here' })
        await expect.poll(() => replyTexts(author, id)).toEqual(['Still here'])
        const sent = await author.call('chats.send', { chat: made.chat, text: 'Same chat' })
        await expect
          .poll(async () => (await reader.call('chats.messages', { chat: made.chat })).items[0])
          .toMatchObject({ id: sent.id, text: 'Same chat' })
      }
      await ada.call('shares.revoke', { share: made.circlePost })
      await settled(ada, bo)
      expect(await feedIds(bo)).not.toContain(made.circlePost)
      expect([...ada.errors, ...bo.errors]).toEqual([])
    })

    it('finds nothing changed when a share of the release is updated', async () => {
      await using ada = await upgradedNodes()('ada')
      const share = made.circlePost
      const before = await ada.call('posts.open', { post: share })
      expect(await ada.call('shares.preview-update', { share })).toMatchObject({ turns: 0, removed: [] })
      await ada.call('shares.update', { share })
      expect(await ada.call('posts.open', { post: share })).toEqual(before)
    })

    it('fetches a post from its author after the upgrade when the post’s queued delivery was lost', async () => {
      const start = upgradedNodes()
      await using ada = await start('ada')
      const records = ada.context.records(ada.did)
      await records.update(async (batch) => {
        for (const { value } of await batch.all(outboxMessages)) await ada.delivery.cancel(batch, value.id)
      })
      await using bo = await start('bo')
      await settled(ada, bo)
      await bo.call('reconcile.run', {})
      expect(await feedIds(bo)).toContain(made.queuedPost)
      expect((await bo.call('reconcile.status', {})).problems).toEqual([])
      expect([...ada.errors, ...bo.errors]).toEqual([])
    })

    it('shows the post contained in a node-to-node message that the release wrote', async () => {
      await using bo = await upgradedNodes()('bo')
      expect(await feedIds(bo)).not.toContain(made.envelopePost)
      await bo.delivery.receive(unzipped('envelope.json.gz'))
      expect(await bo.call('feed.thread', { id: made.envelopePost })).toMatchObject({ post: { text: 'In transit' } })
    })

    it('parses an invite link that the release wrote, and verifies its contact card', () => {
      const card = verifyCard(cardInInvite(invite).bytes, Date.now())
      expect(card).toMatchObject({ account: made.ada.did, urls: [made.ada.origin] })
    })

    if (existsSync(fixture('short-invite.txt'))) {
      it.each(['short-invite.txt', 'one-time-invite.txt'])('connects a new user from the release’s %s', async (name) => {
        await using ada = await upgradedNodes()('ada')
        const dial: typeof directDialer = (target, signal) =>
          directDialer({ ...target, port: Number(new URL(ada.url).port) }, signal)
        await using cy = await socialNode({ handle: 'cy', outbound: { dial } })
        const text = readFileSync(fixture(name), 'utf8')
        await cy.call('invites.accept', { text })
        await expect.poll(() => ada.call('people.get', { person: cy.did })).toMatchObject({ follower: 'accepted' })
      })

      it('reads a share file that the release wrote, and verifies its signature', () => {
        const share = readShareFile(unzipped('share-file.html.gz').toString())
        expect(share).toMatchObject({ content: { title: 'Flat bread' }, signer: made.ada.did })
        expect(share?.files.map((file) => Buffer.from(file))).toEqual([image])
      })
    }

    it('decrypts a link share’s content that the release wrote, both from a file and as served after the upgrade', async () => {
      await using ada = await upgradedNodes()('ada')
      const served = await (await fetch(`${ada.url}/s/${made.linkPost}/package`)).bytes()
      for (const bytes of [readFileSync(fixture('share-package.bin')), served]) {
        const { content, files } = await openLinkPackage(made.linkPost, new URL(made.link).hash.slice(1), bytes)
        expect(content).toMatchObject({ title: 'Flat bread', comment: 'For the link' })
        expect(files.map((file) => Buffer.from(file))).toEqual([image])
      }
    })

    it.each(Object.entries(samples).filter(([type]) => !droppedTypes.has(type)))(
      'parses that release’s node-to-node message of type %s without losing any field',
      (type, { body, reply }) => {
        const read = (base64: string) => ({ value: decode(new Uint8Array(Buffer.from(base64, 'base64'))) })
        const kind = kinds.get(type)
        expect({ value: kind?.schema.parse(read(body).value) }).toMatchObject(read(body))
        if (reply) expect({ value: kind?.reply?.parse(read(reply).value) }).toMatchObject(read(reply))
      },
    )
  },
)

/** Messages that ask for a receipt need no entry here, because they are sent again until it arrives. */
it('has a way to recover each message that asks for no receipt, in case its recipient has lost the key', () => {
  const recovered = {
    'catch-up.summary': 'Its sender asks again until an answer comes.',
    'circle.pins': 'Catching up compares the pins.',
    'circle.post-removing': 'Catching up supplies the removals of posts that wait for the owner.',
    'circle.removal-refused': 'Each member also ends a removal that the owner’s latest member list does not allow.',
    'circle.removals': 'Catching up compares the owner’s list.',
    'circle.report-dismissed': 'The report stays open for that moderator, who can dismiss it too.',
    'circle.removing': 'Catching up compares the removals that wait for the owner.',
    'feed.member-reply': 'Catching up compares the replies, and the post’s author passes them on.',
    'feed.member-reply-delete': 'Catching up compares the replies, and the post’s author passes on the deletion.',
  }
  const betweenNodes = [...kinds.values()].filter(({ type }) => !/^(federation|delta-chat)\./.test(type))
  expect(betweenNodes.flatMap(({ type, optional }) => (optional ? type : [])).sort()).toEqual(Object.keys(recovered).sort())
})
