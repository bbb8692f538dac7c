/** Friends, own phones and phone links from every release that recorded them. See `delta-chat-scenario.ts`. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterEach, expect, it, vi } from 'vitest'
import { deltaChatPhone } from '../kit/mail/delta-chat.ts'
import { relaysOnly, soon } from '../kit/mail/nodes.ts'
import { mailAuthority, mailRelay } from '../kit/mail/relay.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { publish, replyTexts } from '../kit/social/feed.ts'

afterEach(() => void vi.useRealTimers())

it.for(globSync('*/delta-chat', { cwd: import.meta.dirname }))(
  'continues with the friend, the own phone and the unused link of %s',
  async (folder, context) => {
    await requires(context, 'delta-chat')
    const fixture = (name: string) => join(import.meta.dirname, folder, name)
    const made = JSON.parse(gunzipSync(readFileSync(fixture('made.json.gz'))).toString())
    vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true })
    await using relay = await mailRelay({ from: made.relay })
    relay.rules.rate.burst = 100
    await using ada = await socialNode({
      settings: { mail: true, defaultMailRelays: [relay.name] },
      prepare: async (data) => execFileSync('tar', ['-xzf', fixture('ada.tar.gz'), '-C', data]),
      keychain: openQuickKeychain,
      outbound: { dial: relaysOnly, authorities: (await mailAuthority()).pem },
    })
    await soon(() => replyTexts(ada, made.post)).toEqual(['First reply', 'Waiting at the relay'])

    await using bea = await deltaChatPhone('Bea', relay, undefined, { from: fixture('friend.tar.gz') })
    const id = await publish(ada, 'After the upgrade', { circles: [made.circle] })
    await bea.reply(await bea.gets('After the upgrade'), 'Still here')
    await soon(() => replyTexts(ada, id)).toEqual(['Still here'])
    await ada.call('shares.revoke', { share: made.post })
    await bea.loses('Before the upgrade')

    await using own = await deltaChatPhone('Own', relay, undefined, { from: fixture('own-phone.tar.gz') })
    await own.send(made.ownPhone.chat, { text: 'Saved from the phone' })
    await soon(async () => (await ada.call('conversations.list', {})).items).toHaveLength(1)

    await using cy = await deltaChatPhone('Cy', relay)
    await cy.open(readFileSync(fixture('phone-link.txt'), 'utf8').trim())
    await soon(async () => (await ada.call('delta-chat.status', {})).friends.map(({ person }) => person.name).sort()).toEqual([
      'Bea',
      'Cy',
    ])
    if (made.againLink) {
      await ada.call('shares.revoke', { share: made.unread })
      await bea.loses('Not yet read')
      await using again = await deltaChatPhone('Bea’s new phone', relay)
      await again.open(made.againLink)
      await soon(async () => (await ada.call('requests.list', {})).items).toMatchObject([
        { kind: 'phone-again', from: { id: made.friend } },
      ])
    }
    expect(ada.errors).toEqual([])
  },
)
