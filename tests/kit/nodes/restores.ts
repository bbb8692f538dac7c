/** Backs up an in-process node, and later replaces it with the backup or with an account recovered from its phrase. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { recoverStore } from '../../../node-core/app/restore/recover.ts'
import { restoreBackup } from '../../../node-core/app/restore/restore.ts'
import type { SocialNode } from './social-node.ts'

const machine = { clock: systemClock, random: systemRandom, device: { name: 'new laptop', kind: 'server' } } as const

export async function backUp(node: SocialNode) {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-backup-'))
  const { phrase } = await node.call('account.phrase', {})
  const { path } = await node.call('backups.create', { path: folder })
  return {
    restore: () =>
      node.replaceStore((dataDirectory, keychain) => restoreBackup(path, { ...machine, dataDirectory, keychain, phrase })),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true }),
  }
}

export async function recoverFromPhrase(node: SocialNode): Promise<void> {
  const { phrase } = await node.call('account.phrase', {})
  await node.replaceStore((data, keychain) => recoverStore(data, phrase, { ...machine, keychain }))
}
