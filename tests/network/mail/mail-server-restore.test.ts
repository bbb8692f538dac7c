/** Restoring a home server that has lost its data, without Docker. The tests are the steps of one story. */
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, globSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { beforeEach, expect, it } from 'vitest'
import { systemRandom as random, systemClock } from '../../../node-core/adapters/clock.ts'
import { openFileKeychain } from '../../../node-core/adapters/keychain-file/keychain.ts'
import { unlessMissing } from '../../../node-core/adapters/optional-file.ts'
import { restoreBackup } from '../../../node-core/app/restore/restore.ts'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { backupKeyOf } from '../../../node-core/contract/backup-key.ts'
import { serverCommand } from '../../../node-core/contract/home-server.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { passphraseBytes } from '../../../node-core/crypto/passphrase.ts'
import { deriveSeed, newPhrase, seedOf } from '../../../node-core/crypto/phrase.ts'
import { freePort } from '../../../resources/cluster/service.ts'
import { mailNode, soon, trusting, until } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { type Machine, newMachine } from '../../kit/nodes/machine.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { setUpWith } from '../../kit/requires.ts'

const slow = { timeout: 240_000 }
const withoutPassphrase = { passphraseFile: null }
const memberPhrase = newPhrase(random)
let laptop: SocialNode
let nas: Machine
let child: ReturnType<Machine['start']> | undefined
let log = ''
let address: string
let phrase: string
let link: string
let member: Did
let saved: string[]

const backups = (): string => `${nas.data}-backups`
const backupFiles = (): string[] => globSync(join(backups(), '*')).sort()
const hashes = (): string[] => backupFiles().map((file) => `${file} ${hash('sha256', readFileSync(file))}`)
const keyFolder = (): string => join(nas.folder, 'home/.config/vivim')
const onServer = (account: Did = laptop.did) => socketClient(socketOf(nas), account).call
const page = async () => (await fetch(`http://${address}`)).text()
const listed = async () => (await laptop.call('servers.list', {})).items
const notesOf = async (account: Did) => JSON.stringify(await onServer(account)('notes.list', {}))
const stop = async (signal?: NodeJS.Signals) => child?.kill(signal) && (await once(child, 'exit'))
const untilSynced = () => until(async () => (await listed()).some(({ missing }) => missing === 0), slow.timeout / 2)

async function run(): Promise<void> {
  await stop()
  const words = serverCommand(address, link).split(' ').slice(1)
  child = nas.start([...words, '--host', '127.0.0.1', '--allow-loopback-peers'], withoutPassphrase)
  child.stderr?.on('data', (text) => {
    log += text
  })
}
async function runWithNewLink(restore: boolean): Promise<void> {
  await laptop.call('pairings.create', { homeServer: address, restore })
  const current = async () => (await laptop.call('pairings.list', {})).items[0]?.computerLink ?? ''
  await soon(current).not.toBe('')
  link = await current()
  await run()
}
async function approve(sheet?: string): Promise<void> {
  await soon(page).toContain('Compare the numbers')
  const [fingerprint = ''] = /\d{4} \d{4} \d{4}/.exec(await page()) ?? []
  const pairing = (await laptop.call('pairings.list', {})).items[0]?.pairing ?? ''
  const backupKey = sheet && Buffer.from(backupKeyOf(sheet)).toString('base64url')
  await laptop.call('pairings.confirm', { pairing, fingerprint, full: true, backupKey })
}

setUpWith('mail', async (cleanup) => {
  const relay = cleanup.use(await mailRelay())
  relay.rules.rate = { perMinute: 6000, burst: 1000 }
  laptop = cleanup.use(await mailNode('ada', [relay]))
  nas = cleanup.use(await trusting([relay], await newMachine({ bare: true })))
  address = `127.0.0.1:${await freePort()}`
  ;({ phrase } = await laptop.call('account.phrase', {}))
})

beforeEach((test) => test.onTestFailed(() => console.error(log)))

it('backs up a person who has just joined', slow, async () => {
  await runWithNewLink(false)
  await approve()
  await untilSynced()
  await soon(listed).toMatchObject([{ lastBackup: expect.any(Number) }])
  const [{ id, lastBackup } = { id: laptop.did, lastBackup: 0 }] = await listed()
  const code = (await laptop.call('servers.add-person', { device: id })).link.replace(/.*#join=/, '')
  ;({ did: member } = await onServer()('hosting.sign-up', { code, phrase: memberPhrase, name: 'Cy' }))
  await soon(async () => (await listed())[0]?.lastBackup).toBeGreaterThan(lastBackup ?? 0)
  await soon(async () => (await listed())[0]?.people).toEqual([{ id: member, name: 'Cy' }])
})

it('makes a backup for the laptop, which every user of the NAS can read', slow, async () => {
  await onServer(member)('notes.create', { text: 'Cy’s shopping list' })
  const before = backupFiles().length
  await laptop.call('servers.back-up', { device: (await listed())[0]?.id ?? laptop.did })
  await soon(backupFiles).toHaveLength(before + 1)
  await soon(() => [backups(), ...backupFiles()].map((path) => statSync(path).mode & 0o777)).toEqual([
    0o755,
    ...backupFiles().map(() => 0o644),
  ])
})

it('says that backups exist when its key is gone, and when its data is gone too', slow, async () => {
  // The laptop misses more than one mail holds.
  await laptop.stop()
  for (const content of [randomBytes(900_000).toString('base64'), 'Only the server has this'])
    await nas.done(['import', '-', '--account', laptop.did], { input: JSON.stringify([{ role: 'user', content }]) })
  await onServer()('backups.run', {})
  await stop('SIGKILL')
  await laptop.start()
  await laptop.call('notes.create', { text: 'After the last backup' })
  saved = hashes()

  for (const lost of [keyFolder(), nas.data]) {
    rmSync(lost, { recursive: true })
    await run()
    await soon(page).toContain('This server has backups, but not its data')
    await stop()
  }
})

it('does not start empty with a link that adds a server', slow, async () => {
  await laptop.call('delivery.set-home', {})
  await runWithNewLink(false)
  await soon(page).toContain('This server has backups, but not its data')
})

it('approves nothing with a wrong sheet, or without one', slow, async () => {
  await runWithNewLink(true)
  await expect(approve(memberPhrase)).rejects.toMatchObject({ code: 'phrase-mismatch' })
  await expect(approve()).rejects.toMatchObject({ code: 'bad-request' })
  expect((await laptop.call('devices.list', {})).items).toHaveLength(2)
})

it('names a damaged backup instead of restoring an older one', slow, async () => {
  const last = backupFiles().at(-1) ?? ''
  const newest = readFileSync(last)
  const replace = (path: string, bytes: Buffer): void => {
    writeFileSync(`${path}.new`, bytes)
    renameSync(`${path}.new`, path)
  }
  replace(last, newest.subarray(0, -100))
  await approve(phrase)
  await soon(page).toMatch(new RegExp(`cannot be restored.*${last.split('/').at(-1)}`))
  const attempts = (): number => log.split('Restoring from the backups').length - 1
  await soon(() => log).toContain('cannot be restored')
  const before = attempts()
  replace(last, newest.with(newest.length >> 1, ~(newest[newest.length >> 1] ?? 0)) as Buffer)
  // The page shows this step too briefly to poll for it.
  await soon(attempts).toBeGreaterThan(before)
  await soon(page).toMatch(new RegExp(`cannot be restored.*${last.split('/').at(-1)}`))
  expect(existsSync(join(nas.data, 'store.db'))).toBe(false)
  await stop()
  replace(last, newest)
})

it('leaves the backups as they were when it is killed during the restore', slow, async () => {
  await run()
  while (!existsSync(join(nas.data, 'restoring/store.db'))) await setTimeout(2)
  await stop('SIGKILL')
  expect(hashes()).toEqual(saved)
})

it('continues at the next start, and replaces the lost server', slow, async () => {
  const [lost] = await listed()
  await run()
  await untilSynced()
  await soon(listed).toMatchObject([{ missing: 0, people: [{ name: 'Cy', locked: true }], problems: [] }])
  expect((await laptop.call('devices.list', {})).items).toContainEqual(
    expect.objectContaining({ did: lost?.id, state: 'revoked' }),
  )
  await soon(async () => (await laptop.call('computers.home', {})).name).toBe('Home server')
  expect(await notesOf(laptop.did)).toContain('After the last backup')
  await soon(async () => (await laptop.call('conversations.list', {})).items).toHaveLength(2)
  expect(JSON.stringify(await onServer()('nodes.list', {}))).not.toContain(address)
  expect(hashes()).toEqual(expect.arrayContaining(saved))
})

it('keeps neither the key of the backups nor the root key', slow, async () => {
  const [passphraseFile = ''] = readdirSync(keyFolder())
  const passphrase = passphraseBytes(readFileSync(join(keyFolder(), passphraseFile), 'utf8'))
  const keychain = await openFileKeychain({ directory: nas.data, passphrase, random })
  const entries = await Promise.all((await keychain.entries()).map((name) => keychain.get(name)))
  const files = readdirSync(nas.folder, { recursive: true, withFileTypes: true }).filter((one) => one.isFile())
  // A running backup deletes its temporary files.
  const contents = await Promise.all(files.map(({ parentPath, name }) => unlessMissing(readFile(join(parentPath, name)))))
  const kept = [...entries, ...contents, log]
  expect(entries.length).toBeGreaterThan(0)
  for (const purpose of ['recovery', 'root'] as const) {
    const key = Buffer.from(deriveSeed(seedOf(phrase), purpose))
    for (const form of [key, key.toString('base64url'), key.toString('base64'), key.toString('hex')])
      expect(kept.filter((one) => Buffer.from(one ?? '').includes(form))).toHaveLength(0)
  }
})

it('unlocks a member’s account with their own recovery sheet', slow, async () => {
  await onServer()('hosting.recover', { phrase: memberPhrase })
  expect(await notesOf(member)).toContain('Cy’s shopping list')
})

it('leaves its data in place when its key is missing and it still has a used restore link', slow, async () => {
  await stop()
  renameSync(keyFolder(), `${keyFolder()}.away`)
  await run()
  await soon(page).toContain('This server has backups, but not its data')
  await stop()
  rmSync(keyFolder(), { recursive: true, force: true })
  renameSync(`${keyFolder()}.away`, keyFolder())
  await run()
  await soon(() => notesOf(member)).toContain('Cy’s shopping list')
})

it('restores a server that has lost only its key from a new laptop that was restored from the same backups', slow, async () => {
  await onServer(member)('notes.create', { text: 'Cy after the first restore' })
  await onServer()('backups.run', {})
  await stop()
  rmSync(keyFolder(), { recursive: true })
  const { device: lostLaptop } = laptop.context.accountOf(laptop.did)
  const device = { name: 'new laptop', kind: 'server' } as const
  await laptop.replaceStore((dataDirectory, keychain) =>
    restoreBackup(backups(), { dataDirectory, keychain, phrase, device, random, clock: systemClock }),
  )
  await laptop.call('devices.revoke', { device: lostLaptop })
  await runWithNewLink(true)
  await approve(phrase)
  await untilSynced()
  await soon(listed).toMatchObject([{ needsAuthorization: false, people: [{ name: 'Cy', locked: true }] }])
  expect(globSync(join(nas.data, 'before-restore-*/{store.db,keychain.json}'))).toHaveLength(2)
  await onServer()('hosting.recover', { phrase: memberPhrase })
  expect(await notesOf(member)).toContain('Cy after the first restore')
})

it('restores by command without a terminal, and then neither waits for its link nor syncs with itself', slow, async () => {
  await laptop.call('servers.back-up', { device: (await listed())[0]?.id ?? laptop.did })
  await stop()
  await laptop.stop()
  for (const lost of [keyFolder(), nas.data]) rmSync(lost, { recursive: true })
  const sheet = join(nas.folder, 'sheet.txt')
  writeFileSync(sheet, phrase)
  Object.assign(nas.environment, { VIVIM_HOME_SERVER: address, VIVIM_JOIN: link })
  await nas.done(['restore', backups(), '--phrase-file', sheet], withoutPassphrase)
  expect(JSON.parse(readFileSync(join(nas.data, 'config.json'), 'utf8'))).toMatchObject({ join: link })
  await run()
  await soon(async () => (await onServer()('servers.list', {})).items).toContainEqual(expect.objectContaining({ here: true }))
  await soon(async () => (await onServer()('backups.schedule', {})).last).not.toBeNull()
  expect(JSON.stringify(await onServer()('nodes.list', {}))).not.toContain(address)
})
