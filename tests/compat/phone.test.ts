/** Browser databases from every release that recorded one. See `phone-scenario.ts`. */
import 'fake-indexeddb/auto'
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterEach, expect, it, vi } from 'vitest'
import { removeDatabase } from '../../renderer/offline/database.ts'
import { phoneOf } from '../kit/nodes/phone-layer.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { loadPhone } from './phone-scenario.ts'

afterEach(async () => {
  vi.useRealTimers()
  await removeDatabase()
})

it.for(globSync('*/phone.bin.gz', { cwd: import.meta.dirname }).map(dirname))(
  'keeps the copies and the unsent changes of a phone of release %s',
  async (release) => {
    const fixture = (name: string) => join(import.meta.dirname, release, name)
    const { time, chat, circlePost } = JSON.parse(gunzipSync(readFileSync(fixture('social.json.gz'))).toString())
    vi.useFakeTimers({ toFake: ['Date'], now: time + 60_000, shouldAdvanceTime: true })
    await using ada = await socialNode({
      prepare: async (data) => execFileSync('tar', ['-xzf', fixture('store.tar.gz'), '-C', data]),
      keychain: openQuickKeychain,
      outbound: { dial: () => Promise.reject(new Error('No friend is running.')) },
    })
    const phone = await phoneOf(ada, await loadPhone(readFileSync(fixture('phone.bin.gz'))))
    await phone.reload(false)
    expect((await phone.call('feed.list', {})).items.map(({ id }) => id)).toContain(circlePost)
    await phone.visit()
    phone.close()
    expect((await ada.call('notes.list', {})).items.map(({ text }) => text)).toContain('Noted on the phone')
    expect((await ada.call('chats.messages', { chat })).items[0]?.text).toBe('Queued on the phone')
  },
)
