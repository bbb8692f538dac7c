/** Copies of conversations, hosted links and kept changes, from every release that recorded them. See `copies-scenario.ts`. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { socialSnapshot } from './snapshot.ts'

describe.for(globSync('*/copies', { cwd: import.meta.dirname }))('the stores of %s', (folder) => {
  const fixture = (name: string) => join(import.meta.dirname, folder, name)
  const made = JSON.parse(gunzipSync(readFileSync(fixture('made.json.gz'))).toString())
  const upgraded = (name: 'ada' | 'bo') =>
    socialNode({
      settings: { publicUrl: made[name].origin },
      prepare: async (data) => execFileSync('tar', ['-xzf', fixture(`${name}.tar.gz`), '-C', data]),
      keychain: openQuickKeychain,
    })
  let ada: SocialNode
  let bo: SocialNode

  beforeAll(async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true })
    ;[ada, bo] = await Promise.all([upgraded('ada'), upgraded('bo')])
    await ada.node.idle()
  })
  afterAll(async () => {
    await Promise.all([ada.close(), bo.close()])
    vi.useRealTimers()
    expect([...ada.errors, ...bo.errors]).toEqual([])
  })

  it('shows the friend the same posts and messages', async () => {
    expect(await socialSnapshot(bo)).toMatchObject(made.bo.shows)
  })

  it('keeps the change that was kept after a revocation', async () => {
    expect((await ada.call('conversations.list', {})).items.map(({ title }) => title)).toEqual(made.titles)
    expect(made.titles).toContain('A kept change')
  })

  it('keeps a hosted link with its replies', async () => {
    const share = made.hosted.id
    expect((await ada.call('shares.get', { share })).link).toBe(made.hosted.link)
    expect((await ada.call('web-links.replies', { share })).items).toMatchObject(made.hosted.replies)
  })
})
