/**
 * A person’s last resort, on the built product: an empty machine and the 24 words. The account is there again as a new
 * device, and everything comes by sync with another node of theirs; both keep writing.
 */
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { verifyRecord } from '../../node-core/account/identity/account-record.ts'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { contentOf } from '../kit/nodes/account-content.ts'
import { type Machine, warmMachine } from '../kit/nodes/machine.ts'
import { followNode, longPoll } from '../kit/nodes/paired-nodes.ts'
import { type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { leaveOut } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'
import { copyEvents } from '../kit/sync/copy-events.ts'

let old: Machine
let empty: Machine
let phrase: string
let words: string
beforeAll(async () => {
  old = await warmMachine({ bare: true })
  empty = await warmMachine({ bare: true })
  await old.done(['import', writeExport(old.folder, 'openwebui', { seed: 21, conversations: 5 }).path])
  await using _ = await old.serve()
  phrase = (await socketClient(socketOf(old), undefined).call('account.phrase', {})).phrase
  words = join(empty.folder, 'words')
  await writeFile(words, `${phrase}\n`, { mode: 0o600 })
})
afterAll(async () => {
  await old?.[Symbol.asyncDispose]()
  await empty?.[Symbol.asyncDispose]()
})

describe('a fresh installation', () => {
  it('creates no store, and “account recover” exits with 1, when the recovery phrase is invalid', async () => {
    const wrong = join(empty.folder, 'wrong')
    // Fixed words, because one in 256 reordered phrases has a valid checksum.
    await writeFile(wrong, 'abandon '.repeat(24))
    const ran = await empty.vivim(['account', 'recover', '--phrase-file', wrong])
    expect(ran.code).toBe(1)
    expect(await readdir(empty.data).catch(() => [])).not.toContain('store.db')
  })

  it('takes its identity from “serve --phrase-file” at the first start only', async () => {
    await using container = await warmMachine({ bare: true })
    const did = (await old.done(['account', 'list', '--json'])).json().items[0].did
    for (const file of [words, words, join(container.folder, 'removed')]) {
      await using node = await container.serve(['--phrase-file', file])
      expect((await signIn(node.link)).account).toBe(did)
      expect((await socketClient(socketOf(container), undefined).call('devices.list', {})).items).toHaveLength(1)
    }
  })

  it('is not served if its account is not that of “--phrase-file”', async () => {
    await using other = await warmMachine({ bare: true })
    await other.done(['status'])
    const { code, stderr } = await other.vivim(['serve', '--port', '0', '--phrase-file', words])
    expect([code, stderr]).toEqual([1, expect.stringContaining('another account')])
  })

  it('becomes a new device of the account when given the recovery phrase, and has all data after a sync', async () => {
    const did = (await old.done(['account', 'list', '--json'])).json().items[0].did
    const recovered = await empty.done(['account', 'recover', '--phrase-file', words, '--json'])
    expect(recovered.json()).toMatchObject({ did, anew: true })
    await using there = await old.serve()
    await using here = await empty.serve()
    const [a, b] = [await signIn(there.link), await signIn(here.link)]
    expect(b.account).toBe(a.account)
    expect(await copyEvents(a, b)).toEqual({ refused: [], equal: true })
    const whole = await contentOf(a)
    expect(Object.keys(whole.conversations).length).toBe(5)
    expect(await contentOf(b)).toEqual(whole)
    for (const one of [a, b])
      expect((await one.json('devices.list')).items.map(({ state }: { state: string }) => state)).toEqual(['active', 'active'])

    // The content is searchable, and later writes sync both ways.
    const [{ id: conversation, title }] = await b.all('conversations.list')
    expect((await b.json('search.find', { q: title.split(' ')[0] })).total).toBeGreaterThan(0)
    await b.json('notes.create', { target: conversation, text: 'written on the new machine' })
    await a.json('tags.add', { target: conversation, tag: 'given on the old one' })
    expect(await copyEvents(a, b)).toEqual({ refused: [], equal: true })
    expect(await contentOf(b)).toEqual(await contentOf(a))
    expect((await contentOf(a)).notes.join()).toContain('written on the new machine')
    // The user just typed the phrase, so there is no warning to confirm it.
    expect((await b.json('status.get')).warnings).toEqual([])
  })

  it('revokes the account’s stolen machine when the user recovers the account and then replaces its root key', async () => {
    await using here = await empty.serve()
    await using there = await old.serve()
    const [a, b] = [await signIn(there.link), await signIn(here.link)]
    const lost = (await b.json('devices.list')).items.find(({ current }: { current: boolean }) => !current).did
    await empty.done(['account', 'root', '--cold', '--phrase-file', words])
    expect((await b.json('account.get')).rootCold).toBe(true)
    const revoke = ['device', 'revoke', lost, '--yes']
    expect((await empty.vivim(revoke)).stderr).toMatch(/requires the recovery phrase/)
    const noted = (await contentOf(a)).notes

    expect((await empty.vivim(['account', 'succeed', '--phrase-file', words])).stderr).toMatch(/--yes/)
    const done = await empty.done(['account', 'succeed', '--yes', '--phrase-file', words, '--json'])
    const { root, gone } = done.json()
    expect(gone).toEqual([lost])
    const document = async () => (await fetch(`${here.origin}/actor/${b.account}/did.json`)).json()
    const key = { publicKeyMultibase: root.slice('did:key:'.length) }
    expect(await document()).toMatchObject({ alsoKnownAs: [b.account], verificationMethod: [key] })
    // what the machine wrote before it was stolen stays
    expect((await contentOf(b)).notes).toEqual(noted)
    expect(Object.keys((await contentOf(b)).conversations).length).toBe(5)
    expect(await copyEvents(a, b)).toMatchObject({ equal: true })
    const { warnings } = await a.json('status.get')
    expect(warnings.map(({ code }: { code: string }) => code)).toContain('device-revoked')
    expect((await a.ask('notes.create', { text: 'nowhere' })).status).toBe(403)

    await there.stop()
    const again = join(old.folder, 'words')
    await writeFile(again, phrase, { mode: 0o600 })
    await old.done(['account', 'recover', '--phrase-file', again])
    await using back = await old.serve()
    const c = await signIn(back.link)
    expect(await copyEvents(c, b)).toEqual({ refused: [], equal: true })
    const states = async (of: PlainHttp) => (await of.json('devices.list')).items.map(({ state }: { state: string }) => state)
    expect((await states(b)).sort()).toEqual((await states(c)).sort())
    expect((await states(c)).sort()).toEqual(['active', 'active', 'revoked'])
    await c.json('notes.create', { text: 'from the device that it is now' })
    await copyEvents(c, b)
    expect((await contentOf(b)).notes.join()).toContain('from the device that it is now')

    // Once published, the account's record is signed under the new root.
    const found = () => fetch(`${here.origin}/.well-known/vivim?did=${b.account}`)
    expect((await found()).status).toBe(404)
    await empty.done(['account', 'publish', '--name', 'Hanna'])
    const { record } = (await (await found()).json()) as { record: string }
    const opened = verifyRecord(Buffer.from(record, 'base64url'), b.account as Did, Date.now())
    expect(opened).toMatchObject({ name: 'Hanna', roots: { successions: [{ replaces: b.account }] } })
    expect(opened.keys.length).toBe(2)
    expect((await fetch(`${here.origin}/.well-known/vivim`)).status).toBe(404)
    await empty.done(['account', 'publish', '--off'])
    expect((await found()).status).toBe(404)

    // A lost device can be revoked with the phrase alone.
    const device = (await c.json('account.get')).device.did
    await empty.done(['device', 'revoke', device, '--yes', '--phrase-file', words])
    expect((await states(b)).sort()).toEqual(['active', 'revoked', 'revoked'])
    for (const machine of [old, empty])
      expect((await machine.done(['doctor', '--verify', '--json'])).json()).toMatchObject({ problems: 0 })
  })

  it('keeps data added after account recovery when it pairs with a node that has since replaced the account’s root key', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    await using third = await warmMachine({ bare: true })
    await third.done(['account', 'recover', '--phrase-file', words])
    await third.done(['import', writeExport(third.folder, 'openwebui', { seed: 23, conversations: 2 }).path])
    await using there = await empty.serve()
    await using here = await third.serve()
    const [a, b] = [await signIn(there.link), await signIn(here.link)]
    const own = await b.all('conversations.list')
    expect(own).toHaveLength(2)
    await b.json('notes.create', { target: own[0].id, text: 'written before it was authorized' })
    await b.json('tags.add', { target: own[1].id, tag: 'given before' })
    const before = await contentOf(b)

    await followNode(third, empty, there.origin)
    const same = async () => JSON.stringify(await contentOf(b)) === JSON.stringify(await contentOf(a))
    await expect.poll(same, longPoll).toBe(true)
    const { conversations, notes } = await contentOf(b)
    expect(conversations).toMatchObject(before.conversations)
    expect(Object.keys(conversations).length).toBe(7)
    expect(notes).toEqual(expect.arrayContaining([...before.notes]))
    for (const one of [a, b]) {
      const { device } = await b.json('account.get')
      const { items } = await one.json('devices.list')
      expect(items.find(({ did }: { did: string }) => did === device.did)).toMatchObject({ state: 'active' })
    }
    expect((await b.json('status.get')).warnings).toEqual([])
    await b.json('notes.create', { text: 'and afterwards' })
    await expect.poll(async () => (await contentOf(a)).notes.join(), longPoll).toContain('and afterwards')
    await here.stop()
    expect((await third.done(['doctor', '--verify', '--json'])).json()).toMatchObject({ problems: 0 })
  }, 180_000)
})
