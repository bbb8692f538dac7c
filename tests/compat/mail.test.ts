/** Stores with mailboxes, and mail that waited at a relay, from every release that recorded them. See `mail-scenario.ts`. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterEach, expect, it, vi } from 'vitest'
import { exchanged, mailNode, relaysOnly, soon } from '../kit/mail/nodes.ts'
import { mailAuthority, mailRelay } from '../kit/mail/relay.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { feedIds, publish } from '../kit/social/feed.ts'

afterEach(() => void vi.useRealTimers())

it.for(globSync('*/mail', { cwd: import.meta.dirname }))(
  'reads the waiting mail of %s, finishes its join without widening an audience, and accepts its invite',
  async (folder, context) => {
    await requires(context, 'mail')
    const fixture = (name: string) => join(import.meta.dirname, folder, name)
    const made = JSON.parse(gunzipSync(readFileSync(fixture('made.json.gz'))).toString())
    vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true })
    await using relay = await mailRelay({ from: made.relay })
    async function upgraded(name: string) {
      const node = await socialNode({
        settings: { mail: true, defaultMailRelays: [relay.name] },
        prepare: async (data) => execFileSync('tar', ['-xzf', fixture(`${name}.tar.gz`), '-C', data]),
        keychain: openQuickKeychain,
        outbound: { dial: relaysOnly, authorities: (await mailAuthority()).pem },
      })
      await exchanged(node, [relay])
      return node
    }
    const texts = async (node: SocialNode) =>
      (await node.call('chats.messages', { chat: made.chat })).items.map(({ text }) => text)

    await using bo = await upgraded('bo')
    expect(await feedIds(bo)).toContain(made.waitingPost)
    expect((await bo.call('posts.open', { post: made.updatedPost })).units.at(-1)?.text).toBe('Three.')
    expect(await texts(bo)).toEqual(['Waiting at the relay', 'Hello Ada', 'Hello Bo'])

    await using cy = await upgraded('cy')
    await using ada = await upgraded('ada')
    expect([...relay.accounts]).toEqual(made.relay.accounts)
    await using di = await mailNode('di', [relay])
    await di.call('invites.accept', { text: readFileSync(fixture('invite.txt'), 'utf8') })
    for (const node of [cy, di])
      await soon(async () => (await node.call('circles.list', {})).items).toMatchObject([{ state: 'active' }])

    const id = await publish(ada, 'After the upgrade', { circles: [made.circle] })
    for (const node of [bo, cy, di]) await soon(() => feedIds(node)).toContain(id)
    for (const node of [ada, bo, cy, di]) await exchanged(node, [relay])
    // An invite of 0.2.0 grants no post from before the join. A later one grants the posts since it was made.
    const sinceInvite = folder.startsWith('0.2.0') ? [] : [made.waitingPost, made.updatedPost]
    for (const node of [cy, di]) expect(await feedIds(node)).toEqual([id, ...sinceInvite])
    expect([ada, bo, cy, di].flatMap(({ errors }) => errors)).toEqual([])
  },
)
