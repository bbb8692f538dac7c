/** The one list of problems, on a whole node. */

import { mkdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { openChain } from '../../../node-core/account/backup/chain.ts'
import { systemRandom as random, systemClock } from '../../../node-core/adapters/clock.ts'
import { restoreBackup } from '../../../node-core/app/restore/restore.ts'
import { DAY } from '../../../node-core/contract/durations.ts'
import { fileFolder, testFolder } from '../../kit/cleanup.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

const home = fileFolder()
let ahead = 0
const clock = { ...systemClock, now: () => Date.now() + ahead }
const node = await socialNode({ home, clock })
const { phrase } = await node.call('account.phrase', {})
afterAll(node.close)
const listed = async (on = node) => (await on.call('problems.list', {})).items
const kinds = async () => (await listed()).map(({ kind }) => kind)
const schedule = (folder: string | null) => node.call('backups.set-schedule', { folder, every: 24, keep: 3 })
const backups = join(home, 'Dropbox', 'VIVIM Backups')

it('asks for precautions only once there is something to lose', async () => {
  expect(await kinds()).toEqual([])
  await node.call('library.capture', { text: 'More water' })
  expect(await kinds()).toEqual(['no-backup', 'phrase-unconfirmed'])
})

it('drops the precautions when the phrase is confirmed and backups are declined', async () => {
  await node.call('account.confirm-phrase', { phrase })
  await schedule(null)
  expect(await kinds()).toEqual([])
})

it('suggests a synced folder for backups', async () => {
  await mkdir(join(home, 'Dropbox'))
  expect((await node.call('backups.places', {})).items[0]).toEqual({ name: 'Dropbox', path: backups })
})

it('keeps problems across a restart, until there is evidence against them', async () => {
  await schedule(backups)
  await rename(backups, join(home, 'unplugged'))
  await expect(node.call('backups.run', {})).rejects.toMatchObject({ code: 'bad-request' })
  for (const subject of ['a', 'b']) await node.context.problems.report(node.did, { kind: 'import-stopped', subject })
  await node.context.problems.clear(node.did, 'import-stopped', 'b')
  await node.stop()
  await rename(join(home, 'unplugged'), backups)
  await node.start()
  await schedule(backups)
  expect(await listed()).toMatchObject([
    { text: 'Importing from a has stopped.' },
    { kind: 'backup-failed', subject: backups, text: expect.stringContaining('Is its disk connected?') },
  ])
  await node.call('backups.run', {})
  await node.context.problems.clear(node.did, 'import-stopped')
  expect(await kinds()).toEqual([])
})

it('finds the newest backup from the disk’s top folder, beside an older one that was made by hand', async () => {
  await node.call('backups.create', { path: join(home, 'Dropbox', 'old.backup') })
  await node.call('backups.run', {})
  await using chain = await openChain(join(home, 'Dropbox'), phrase)
  expect(chain.newest.path).toContain(backups)
})

it('tells an agent in one line, without the folder, that the disk is too full to keep sessions', async () => {
  await node.context.problems.report(node.did, { kind: 'disk-full', subject: '/secret-client' })
  const { text } = await node.call('agents.brief', { folder: home })
  await node.context.problems.clear(node.did, 'disk-full')
  expect(text).toContain('not keeping new sessions, because the disk is almost full')
  expect(text).not.toMatch(/Ask again|secret-client/)
})

it('lists a backup that is over a week old', async () => {
  ahead = 8 * DAY
  expect(await kinds()).toEqual(['backup-old'])
})

it('lists a computer that has been silent for two weeks, until it is revoked', async () => {
  const device = { name: 'new', kind: 'desktop' } as const
  await using restored = await socialNode({
    clock,
    prepare: (dataDirectory, keychain) => restoreBackup(backups, { dataDirectory, keychain, phrase, clock, random, device }),
  })
  const silent = async () => (await listed(restored)).filter(({ kind }) => kind === 'not-synced')
  expect(await silent()).toEqual([])
  ahead = 15 * DAY
  expect(await silent()).toMatchObject([{ subject: 'test node' }])
  await restored.call('devices.revoke', { device: (await node.call('account.get', {})).device.did })
  expect(await silent()).toEqual([])
})

it('lists a data folder inside a synced folder', async () => {
  await using synced = await socialNode({ store: join(testFolder(), 'OneDrive - Contoso', 'vivim') })
  expect(await listed(synced)).toMatchObject([{ kind: 'data-folder-synced', subject: 'OneDrive' }])
})

it('lists a data folder that a snap’s update would delete', async () => {
  await using inSnap = await socialNode({ store: join(testFolder(), 'snap/code/182/.local/share/vivim') })
  expect(await listed(inSnap)).toMatchObject([{ kind: 'data-folder-in-snap', subject: 'code' }])
})
