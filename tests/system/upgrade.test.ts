/** The procedures of docs/operating/upgrade.md and backup.md, with the built command. */

import { generateKeyPairSync } from 'node:crypto'
import { existsSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { openSqliteStorage } from '../../node-core/adapters/storage-sqlite/storage.ts'
import { listUpgradeCopies } from '../../node-core/adapters/storage-sqlite/upgrade-copies.ts'
import { migrations } from '../../node-core/app/migrations.ts'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { didOf } from '../../node-core/crypto/ed25519.ts'
import { httpCaller, redeem, signInWithPhrase, signUp } from '../kit/nodes/hosting.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { requires } from '../kit/requires.ts'
import { visit } from '../kit/social/link-host.ts'

vi.setConfig({ testTimeout: 300_000 })

it('announces the copy from an upgrade, goes back to the release with it, and removes it after a week', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.2.0'])
  await using current = await warmMachine()
  const same = { data: old.data }
  let node = await old.serve()
  let user = await redeem(node.origin, node.link)
  // The release's own command, because its summaries lack fields that today's client expects.
  const before = (await old.done(['capture', 'Before the upgrade', '--json'])).json()
  const { token } = await user.call('tokens.create', { name: 'script' })
  await node.stop()

  node = await current.serve([], same)
  expect(node.output()).toMatch(/kept a copy of the database.*until it is removed on/)
  user = await redeem(node.origin, node.link)
  await user.call('library.capture', { text: 'After the upgrade' })
  const hosted = await signUp(node.origin, (await user.call('hosting.create-invite', {})).code)
  expect((await hosted.call('upgrade-copies.list', {})).items).toEqual([
    { created: expect.any(Number), expires: expect.any(Number) },
  ])
  await expect(hosted.call('upgrade-copies.remove', {})).rejects.toMatchObject({ code: 'forbidden' })
  expect((await current.done(['delete', before.id, '--yes'], same)).stderr).toContain('vivim backups remove-copy')
  expect((await current.vivim(['backups', 'roll-back', '--yes'], same)).code).toBe(1)
  await node.stop()

  const { kept } = (await current.done(['backups', 'roll-back', '--yes', '--json'], same)).json()
  node = await old.serve()
  expect((await old.done(['list', '--json'])).json().items).toMatchObject([{ id: before.id }])
  await expect(httpCaller(node.origin, token).call('account.get', {})).rejects.toMatchObject({ status: 401 })
  await old.done(['capture', 'After going back'])
  await old.done(['doctor', '--verify'])
  await node.stop()

  const eightDaysAgo = new Date(Date.now() - 8 * 86_400_000)
  utimesSync(kept, eightDaysAgo, eightDaysAgo)
  await current.serve([], same)
  const { upgradeCopies } = (await current.done(['status', '--json'], same)).json()
  expect(upgradeCopies).toMatchObject([{ kind: 'before' }])
  await current.done(['backups', 'remove-copy'], same)
  expect([kept, upgradeCopies[0].path].filter(existsSync)).toEqual([])
})

it('keeps a revoked link closed after going back to 0.9.0, and warns of a revoked phone', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.9.0'])
  await using current = await warmMachine()
  const same = { data: old.data }
  const withAddress = ['--allow-loopback-peers']
  let node = await old.serve(withAddress)
  let user = await redeem(node.origin, node.link)
  await user.call('profile.set', { handle: 'ada' })
  const { id: share, link } = await user.call('shares.create', { comment: 'By link', policy: { link: true } })
  const device = didOf(generateKeyPairSync('ed25519').publicKey)
  await user.call('devices.grant', { device, name: 'Phone', kind: 'phone', capabilities: ['read'], encryption: 'A'.repeat(43) })
  const opens = () => visit(node.origin + link.slice(new URL(link).origin.length)).then(Boolean, () => false)
  expect(await opens()).toBe(true)
  await node.stop()

  node = await current.serve([], same)
  user = await redeem(node.origin, node.link)
  await user.call('shares.revoke', { share })
  await user.call('devices.revoke', { device })
  await node.stop()
  expect((await current.done(['backups', 'roll-back', '--yes'], same)).stderr).toContain('the 1 device that you revoked since')

  node = await old.serve(withAddress)
  expect(await opens()).toBe(false)
  await node.stop()
  node = await current.serve(withAddress, same)
  expect((await current.done(['device', 'list', '--json'], same)).json().items).toMatchObject([{}, { state: 'unconfirmed' }])
  await current.done(['share', 'restored', '--keep'], same)
  expect(await opens()).toBe(true)
})

it('keeps the newer database of each of two rollbacks', async () => {
  await using machine = await warmMachine()
  mkdirSync(machine.data, { recursive: true, mode: 0o700 })
  const kept: string[] = []
  for (const steps of [migrations.slice(0, -1), migrations, migrations]) {
    await (await openSqliteStorage({ directory: machine.data, migrations: steps }))[Symbol.asyncDispose]()
    if (steps === migrations) kept.push((await machine.done(['backups', 'roll-back', '--yes', '--json'])).json().kept)
  }
  expect((await listUpgradeCopies(machine.data)).map(({ path }) => path).sort()).toEqual(kept.sort())
})

it('refuses to go back to the copy from an earlier upgrade if this release never opened the database', async () => {
  await using machine = await warmMachine()
  mkdirSync(machine.data, { recursive: true, mode: 0o700 })
  for (const behind of [2, 1]) {
    await using _storage = await openSqliteStorage({ directory: machine.data, migrations: migrations.slice(0, -behind) })
  }
  expect(await machine.vivim(['backups', 'roll-back', '--yes'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('has not completed an upgrade'),
  })
  expect(existsSync(join(machine.data, `backups/store-before-v${migrations.at(-2)?.version}.db`))).toBe(true)
})

it('lets each user of a restored host unlock their account while it runs, and says until then that it is locked', async () => {
  await using lost = await warmMachine()
  const first = await lost.serve()
  const { code } = await (await redeem(first.origin, first.link)).call('hosting.create-invite', { uses: 2 })
  const [one, other] = [await signUp(first.origin, code), await signUp(first.origin, code)]
  const { id } = await one.call('library.capture', { title: 'Kept', text: 'Kept marmot' })
  for (const group of [
    ['backups', 'show'],
    ['tunnel', 'status'],
  ])
    await lost.done(group)
  const [backup, phraseFile] = [join(lost.folder, 'host.backup'), join(lost.folder, 'phrase')]
  writeFileSync(phraseFile, (await socketClient(socketOf(lost), undefined).call('account.phrase', {})).phrase)
  await lost.done(['backup', backup])
  await first.stop()

  await using machine = await warmMachine()
  expect((await machine.done(['restore', backup, '--phrase-file', phraseFile])).stderr).toMatch(
    /with the same --data starts it.*Left to do.*no settings.*backups set.*Unlock 2 other accounts/s,
  )
  const node = await machine.serve()
  const operator = await redeem(node.origin, node.link)
  const states = async () => (await operator.call('hosting.accounts', {})).items.map(({ state }) => state)
  expect(await states()).toEqual(['active', 'locked', 'locked'])
  expect(await machine.vivim(['doctor', '--verify'])).toMatchObject({
    code: 3,
    stdout: expect.stringContaining(`${one.did} was left out`),
  })

  const [user] = await Promise.all([signInWithPhrase(node.origin, one.phrase), signInWithPhrase(node.origin, one.phrase)])
  expect((await user.call('conversations.list', {})).items).toMatchObject([{ id }])
  await user.call('library.capture', { title: 'New', text: 'New marmot' })
  expect((await user.call('search.find', { q: 'marmot' })).total).toBe(2)
  await operator.call('hosting.edit', { did: other.did, suspended: true })
  await expect(signInWithPhrase(node.origin, other.phrase)).rejects.toMatchObject({ code: 'account-suspended' })
  await operator.call('hosting.edit', { did: other.did, suspended: false })
  expect(await states()).toEqual(['active', 'active', 'locked'])
  writeFileSync(phraseFile, other.phrase)
  await machine.done(['account', 'recover', '--phrase-file', phraseFile])
  await machine.done(['doctor', '--verify'])
})
