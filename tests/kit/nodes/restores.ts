/** Fills an in-process node's store from an existing account: from a backup, from its phrase, or by pairing. */

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { applyStagedRestore } from '../../../node-core/account/backup/staged-restore.ts'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { joinStore } from '../../../node-core/app/join.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import { runPendingMerge } from '../../../node-core/app/restore/pending-merge.ts'
import { recoverStore } from '../../../node-core/app/restore/recover.ts'
import { restoreBackup } from '../../../node-core/app/restore/restore.ts'
import { stageRestore } from '../../../node-core/app/restore/restore-in-place.ts'
import type { Keychain } from '../../../node-core/ports/keychain.ts'
import type { SocialNode } from './social-node.ts'

const machine = { clock: systemClock, random: systemRandom, device: { name: 'new laptop', kind: 'server' } } as const

/** A node that was restored no longer has its phrase, so give it `known`. */
export async function backUp(node: SocialNode, known?: string) {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-backup-'))
  const phrase = known ?? (await node.call('account.phrase', {})).phrase
  const { path } = await node.call('backups.create', { path: folder })
  return {
    phrase,
    restore: (name: string = machine.device.name) =>
      node.replaceStore((dataDirectory, keychain) =>
        restoreBackup(path, { ...machine, device: { ...machine.device, name }, dataDirectory, keychain, phrase }),
      ),
    /** As `restore --merge` does. */
    async merge(): Promise<void> {
      await node.stop()
      await stageRestore({ ...machine, dataDirectory: node.data, keychain: node.keychain, phrase }, path, true)
      const previous = await applyStagedRestore(node.data, async () => {})
      await node.start()
      await runPendingMerge(node.node, previous ?? '', node.keychain)
      await node.node.idle()
    },
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true }),
  }
}

export async function recoverFromPhrase(node: SocialNode): Promise<void> {
  const { phrase } = await node.call('account.phrase', {})
  await node.replaceStore((data, keychain) => recoverStore(data, phrase, { ...machine, keychain }))
}

/** A `prepare` option that pairs the new node with the account of `first`, whose user confirms the pairing. */
export const pairedWith =
  (first: Pick<SocialNode, 'url' | 'call'>, device: { name: string; kind: 'desktop' | 'server' }) =>
  async (data: string, keychain: Keychain): Promise<void> => {
    const { pairing, link } = await first.call('pairings.create', {})
    const user = {
      wait: () => setTimeout(20),
      agree: async () => false,
      onProgress() {},
      onFingerprint: (fingerprint: string) => void first.call('pairings.confirm', { pairing, fingerprint }),
    }
    const request = { url: first.url + link, code: undefined }
    await joinStore(data, request, { ...machine, ...user, device, keychain, migrations }, AbortSignal.timeout(120_000))
  }
