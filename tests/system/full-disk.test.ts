/** The built node on a real file system that another program fills completely. */
import { spawnSync } from 'node:child_process'
import { appendFile, cp, mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { didOf } from '../../node-core/crypto/ed25519.ts'
import { postDelete } from '../../node-core/social/sharing/rules/messages.ts'
import { testFolder } from '../kit/cleanup.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { leaveOut } from '../kit/requires.ts'
import { feedIds } from '../kit/social/feed.ts'
import { newKey } from '../kit/social/strangers.ts'

it('still reads, exports, backs up, revokes shares, blocks and deletes when the disk is full', async (test) => {
  await using machine = await newMachine()
  const disk = join(machine.folder, 'disk')
  const backups = join(machine.folder, 'backups')
  for (const folder of [disk, backups]) await mkdir(folder)
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=32m', 'vivim-test', disk]).status !== 0)
    leaveOut(test, 'mounting needs root')
  using _mounted = { [Symbol.dispose]: () => void spawnSync('umount', ['--lazy', disk]) }
  const on = { data: join(disk, 'data') }
  await cp(machine.data, on.data, { recursive: true })
  const filler = join(disk, 'filler')
  const fill = () => expect(appendFile(filler, Buffer.alloc(32 << 20))).rejects.toMatchObject({ code: 'ENOSPC' })

  await machine.done(['import', writeExport(machine.folder, 'deepseek', { seed: 1, conversations: 20 }).path], on)
  const node = await machine.serve([], on)
  const http = await signIn(node.link)
  const [first, second] = await http.all('conversations.list')
  const [job] = await http.all('imports.list')
  await http.json('profile.set', { handle: 'ada' })
  const share = await http.json('shares.create', { items: [first.id], policy: { link: true } })
  const reply = await http.json('feed.reply', { id: share.id, text: 'Oops' })
  const circle = await http.json('circles.create', { name: 'Family', visibility: 'visible' })
  await fill()
  expect(await http.json('feed.delete-reply', { id: reply.id })).toEqual({})
  expect(await http.json('circles.edit', { circle: circle.id, visibility: 'secret' })).toMatchObject({ visibility: 'secret' })
  expect(await http.json('circles.delete', { circle: circle.id })).toEqual({})
  expect(await http.json('profile.set', { approveFollowers: true })).toMatchObject({ approveFollowers: true })
  expect(await http.json('people.block', { who: didOf(newKey()) })).not.toHaveProperty('code')
  expect(await http.json('shares.edit', { share: share.id, policy: { maxViews: 1 } })).toMatchObject({ policy: { maxViews: 1 } })
  expect(await http.json('shares.edit', { share: share.id, redact: ['e'] })).toMatchObject({ state: 'active' })
  expect(await http.json('shares.revoke', { share: share.id })).toEqual({})
  expect(await (await fetch(`${node.origin}/readyz`)).json()).toMatchObject({ status: 503, detail: 'The disk is full.' })
  await fetch(`${node.origin}/readyz`)
  await machine.done(['backup', backups], on)
  expect(node.output().match(/.*(readyz|not ready).*/g)).toEqual([expect.stringContaining('not ready: The disk is full.')])
  expect((await http.bytes('backups.get')).length).toBeGreaterThan(100_000)
  expect(await http.json('conversations.delete', { conversation: first.id })).toEqual({})
  expect(await http.json('notes.create', { text: 'would use up the reserve' })).toMatchObject({ code: 'storage-full' })
  expect(await node.stop()).toBe(0)

  await fill()
  expect((await machine.done(['list', '--json'], on)).json().items).toHaveLength(19)
  await machine.done(['export', join(machine.folder, 'export.zip')], on)
  await using restarted = await machine.serve([], on)
  const again = await signIn(restarted.link)
  expect(await again.json('conversations.delete', { conversation: second.id })).toEqual({})
  expect((await again.ask('imports.undo', { import: job.id })).status).toBe(200)

  await rm(filler)
  expect((await fetch(`${restarted.origin}/readyz`)).status).toBe(200)
  expect(await again.json('notes.create', { text: 'room again' })).toMatchObject({ text: 'room again' })
})

it('removes a revoked post on a full disk, whether the revocation comes as a message or by reconciliation', async (test) => {
  const disk = testFolder()
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=32m', 'vivim-test', disk]).status !== 0)
    leaveOut(test, 'mounting needs root')
  using _mounted = { [Symbol.dispose]: () => void spawnSync('umount', ['--lazy', disk]) }
  await mkdir(join(disk, 'data'))
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo', store: join(disk, 'data') })
  await bo.call('people.follow', { who: await ada.invite() })
  const share = async () => (await ada.call('shares.create', { comment: 'Regretted', policy: { people: [bo.did] } })).id
  await settled(ada, bo)
  const [first, second] = [await share(), await share()]
  await settled(ada, bo)
  await bo.call('feed.reply', { id: first, text: 'Really?' })
  await settled(ada, bo)
  await expect(appendFile(join(disk, 'filler'), Buffer.alloc(32 << 20))).rejects.toMatchObject({ code: 'ENOSPC' })

  await ada.call('shares.revoke', { share: first })
  await expect.poll(() => feedIds(bo)).toEqual([second])
  bo.delivery.extend({ filter: ({ type }) => type !== postDelete.type })
  await ada.call('shares.revoke', { share: second })
  await settled(ada)
  await bo.call('reconcile.run', {})
  expect(await feedIds(bo)).toEqual([])
})
