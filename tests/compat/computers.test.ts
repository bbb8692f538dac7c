/** A second computer, a hold and an invite file, from every release that recorded them. See `computers-scenario.ts`. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { gunzipSync } from 'node:zlib'
import { afterEach, expect, it, vi } from 'vitest'
import { connectedToMail, mailNode, relaysOnly, soon } from '../kit/mail/nodes.ts'
import { mailAuthority, mailRelay } from '../kit/mail/relay.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { feedIds } from '../kit/social/feed.ts'

afterEach(() => void vi.useRealTimers())

it.for(globSync('*/computers', { cwd: import.meta.dirname }))(
  'continues from the waiting update, summary, hold and invite file of %s',
  async (folder, context) => {
    await requires(context, 'mail')
    const fixture = (name: string) => join(import.meta.dirname, folder, name)
    const unzipped = (name: string) => gunzipSync(readFileSync(fixture(name)))
    const made = JSON.parse(unzipped('made.json.gz').toString())
    vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true })
    await using relay = await mailRelay({ from: made.relay })
    async function upgraded(name: string) {
      const node = await socialNode({
        settings: { mail: true, defaultMailRelays: [relay.name] },
        prepare: async (data) => execFileSync('tar', ['-xzf', fixture(`${name}.tar.gz`), '-C', data]),
        keychain: openQuickKeychain,
        outbound: { dial: relaysOnly, authorities: (await mailAuthority()).pem },
      })
      await connectedToMail(node, 1)
      return node
    }

    await using laptop = await upgraded('laptop')
    await soon(() => feedIds(laptop)).toContain(made.desktopPost)

    await using bo = await upgraded('bo')
    expect((await bo.call('reconcile.status', {})).held).toHaveLength(1)
    await using desktop = await upgraded('desktop')
    await soon(() => feedIds(desktop)).toContain(made.heldPost)
    await soon(() => feedIds(bo)).toContain(made.desktopPost)

    await using di = await mailNode('di', [relay])
    await di.client().upload('shares.accept-file', {}, Readable.from([unzipped('invite-file.html.gz')]))
    await soon(async () => (await di.call('invites.connections', {})).items).toMatchObject([{ state: 'connected' }])
    expect(await feedIds(di)).toEqual([made.invitedPost])
    expect([desktop, laptop, bo, di].flatMap(({ errors }) => errors)).toEqual([])
  },
)
