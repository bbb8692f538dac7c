/** Opens the stores that a release recorded for two friends, Ada and Bo. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, vi } from 'vitest'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

export function recordedFriends(folder: string) {
  const fixture = (name: string) => join(import.meta.dirname, folder, name)
  const made = JSON.parse(gunzipSync(readFileSync(fixture('made.json.gz'))).toString())
  const upgraded = (name: 'ada' | 'bo') =>
    socialNode({
      settings: { publicUrl: made[name].origin },
      prepare: async (data) => execFileSync('tar', ['-xzf', fixture(`${name}.tar.gz`), '-C', data]),
      keychain: openQuickKeychain,
    })

  /** Starts both nodes a minute after the recording. `close` fails if either has logged an error. */
  async function start() {
    vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true })
    const [ada, bo] = await Promise.all([upgraded('ada'), upgraded('bo')])
    await ada.node.idle()
    async function close(): Promise<void> {
      await Promise.all([ada.close(), bo.close()])
      vi.useRealTimers()
      expect([...ada.errors, ...bo.errors]).toEqual([])
    }
    return { ada, bo, close }
  }
  return { fixture, made, start }
}
