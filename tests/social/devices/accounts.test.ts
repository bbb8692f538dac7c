import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, expect, it } from 'vitest'
import type { Did } from '../../../node-core/contract/ids.ts'
import { MAX_ACCOUNT } from '../../../node-core/log/chunk-place.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

const node = await socialNode()
afterAll(() => node.close())

const write = (account: Did, text: string) => node.client(account).call('notes.create', { text })
const found = async (account: Did, q: string) => (await node.client(account).call('search.find', { q })).items.length
const blobFiles = async () =>
  (await readdir(join(node.data, 'blobs'), { recursive: true, withFileTypes: true })).filter((one) => one.isFile()).length

it('answers 401 to a session’s token while the account is closed, and 200 again once the account is reopened', async () => {
  const { host } = node.context
  const { did } = await host.create()
  await write(did, 'before closing')
  const { publicKey } = await crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign'])
  const { kty, crv, x, y } = await crypto.subtle.exportKey('jwk', publicKey)
  const signIn = await fetch(`${node.url}/api/v1/auth/link`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ secret: (await host.link(did)).split('=')[1], publicKey: { kty, crv, x, y } }),
  })
  const { accessToken } = (await signIn.json()) as { accessToken: string }
  const status = async () =>
    (await fetch(`${node.url}/api/v1/notes`, { headers: { authorization: `Bearer ${accessToken}` } })).status

  await host.close(did)
  expect(node.node.accounts).not.toContain(did)
  expect(await status()).toBe(401)
  await expect(write(did, 'while closed')).rejects.toMatchObject({ code: 'unavailable' })

  await Promise.all([host.open(did), host.open(did)])
  await write(did, 'after closing')
  expect(await status()).toBe(200)
  expect(await found(did, 'closing')).toBe(2)
  expect(node.errors).toEqual([])
})

it('stops treating an account as hosted on this node once it is closed, even if it was looked up while closing', async () => {
  const { host } = node.context
  const { did } = await host.create()
  await node.client(did).call('profile.set', { handle: 'closing' })
  const closing = host.close(did)
  // Without leaving the microtask queue, so that a lookup falls between any two steps of closing.
  for (let turn = 0; turn < 500; turn++) await node.delivery.isHome(did).catch(() => false)
  await closing
  expect(await node.delivery.isHome(did)).toBe(false)
})

it('removes every row and file of a deleted account, and never reuses its numeric id', async () => {
  const { host, reader, blobs } = node.context
  await write(node.did, 'the operator stays')
  const files = await blobFiles()
  const { did, id } = await host.create()
  await write(did, 'soon gone')
  await node.client(did).call('profile.set', { handle: 'leaving' })
  await blobs.put(did, Readable.from([Buffer.from('a file')]))

  await host.remove(did)
  const tables = await reader.all<{ name: string }>(
    "SELECT t.name FROM sqlite_schema t JOIN pragma_table_xinfo(t.name) c WHERE t.type = 'table' AND c.name = 'account'",
  )
  expect(tables.length).toBeGreaterThan(30)
  for (const { name } of tables) expect(await reader.all(`SELECT 1 FROM ${name} WHERE account = ?`, [id]), name).toEqual([])
  expect(await blobFiles()).toBe(files)
  await expect(host.open(did)).rejects.toMatchObject({ code: 'not-found' })
  expect((await host.create()).id).toBe(id + 1)
  await expect(host.remove(node.did)).rejects.toMatchObject({ code: 'conflict' })
  expect(await found(node.did, 'operator')).toBe(1)
  expect(node.errors).toEqual([])
})

it.for([8192, MAX_ACCOUNT])('writes, searches and deletes notes in an account with the high numeric id %i', async (number) => {
  const { host, writer } = node.context
  await writer.execute([{ sql: 'INSERT INTO removed_account (id) VALUES (?)', parameters: [number - 1] }])
  const { did, id } = await host.create()
  expect(id).toBe(number)
  await write(did, 'a kept marmot')
  await node.client(did).call('notes.delete', { note: (await write(did, 'an erased marmot')).id })
  expect(await found(did, 'marmot')).toBe(1)
  await node.client(did).call('library.capture', { text: 'a snippet for the phone' })
  expect((await node.client(did).call('sync.parts', { scope: { recent: 10 }, after: null })).parts).not.toEqual([])
  const events: string[] = []
  for await (const { event } of node.client(did).events('doctor.verify', {}, AbortSignal.timeout(20_000))) events.push(event)
  expect(events.length).toBeGreaterThan(0)
  expect(events).not.toContain('problem')
})
