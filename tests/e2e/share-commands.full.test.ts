import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { requires } from '../kit/requires.ts'

it('“vivim follow FILE” connects with the author of a file from “share --invite”, and importing it does not', async () => {
  await using ada = await warmMachine()
  await using bo = await warmMachine()
  for (const [handle, machine] of Object.entries({ ada, bo })) {
    await machine.serve(['--allow-loopback-peers'])
    await machine.done(['profile', 'set', '--handle', handle])
  }
  const file = join(ada.folder, 'flour.html')
  const snippet = (await ada.done(['capture', 'Order rye', '--json'])).json()
  const { id, link } = (await ada.done(['share', snippet.id, '--invite', '--file', file, '--json'])).json()
  expect(link).toMatch(/^vivim:\/\/invite\//)
  await bo.done(['import', file])
  expect((await ada.done(['invite', 'list', '--json'])).json().items).toMatchObject([{ state: 'open', share: id }])
  expect((await bo.done(['follow', file, '--json'])).json()).toMatchObject({ name: 'ada', post: id })
  expect((await bo.done(['feed'])).stdout).toContain('Order rye')
})

it('refuses a link for a phone to a share with a view limit', async () => {
  await using ada = await warmMachine()
  const { code, stderr } = await ada.vivim(['share', 'a'.repeat(26), '--invite', '--phone', '--max-views', '2'])
  expect([code, stderr]).toEqual([2, expect.stringContaining('Delta Chat cannot limit views')])
})

it('“vivim share --circle” delivers a snippet to the feed of a circle member on another node', async () => {
  await using cleanup = new AsyncDisposableStack()
  async function user(handle: string) {
    const machine = cleanup.use(await warmMachine())
    const { origin, stop } = await machine.serve(['--allow-loopback-peers'])
    const run = async (...args: string[]) => (await machine.done([...args, '--json'])).json()
    await run('profile', 'set', '--handle', handle)
    return { machine, run, stop, address: `${handle}@${new URL(origin).host}` }
  }
  const [ada, bo] = await Promise.all([user('ada'), user('bo')])
  await ada.run('circle', 'create', 'Bakers')
  await ada.run('circle', 'invite', 'Bakers', bo.address)
  await expect.poll(async () => (await bo.run('circle', 'list')).items).toMatchObject([{ state: 'invited' }])
  await bo.run('circle', 'accept', 'bakers')
  await expect.poll(async () => (await bo.run('circle', 'list')).items).toMatchObject([{ state: 'active' }])

  const snippet = await ada.run('capture', 'Order rye from jo@example.org', '--title', 'Flour')
  expect((await ada.machine.done(['share', snippet.id, '--preview'])).stdout).toContain('Order rye from [redacted email]')
  expect((await ada.machine.vivim(['share', snippet.id, '--public'])).code).toBe(2)
  const { id } = await ada.run('share', snippet.id, '--circle', 'Bakers', '--expires', '7d', '--yes')
  await expect
    .poll(async () => (await bo.run('feed')).items)
    .toMatchObject([{ id, text: 'Flour\n\nOrder rye from [redacted email]' }])
  await ada.run('share', 'edit', id, '--deny', 'save', '--yes')
  expect((await ada.machine.done(['share', 'view-as', id, bo.address])).stdout).toMatch(/view: allowed.*save: not-permitted/s)
  for (const word of ['rye', 'Order']) await ada.run('share', 'edit', id, '--redact', word, '--yes')
  await expect
    .poll(async () => (await bo.run('feed')).items)
    .toMatchObject([{ text: 'Flour\n\n[redacted] [redacted] from [redacted email]' }])
  const text = async (...args: string[]) => (await ada.machine.done(args)).stdout
  await expect.poll(() => text('share', 'list')).toContain('delivered to 1 of 1')
  await ada.run('share', 'revoke', id)
  await expect.poll(async () => (await bo.run('feed')).items).toEqual([])

  await ada.run('follow', bo.address)
  await bo.stop()
  await ada.run('message', 'send', 'bo', 'Are you there?')
  expect(await text('message', 'list', 'bo')).toContain('(waiting for bo)')
  expect(await text('delivery')).toContain(bo.address.replace('@', ' at '))
  await ada.run('message', 'group', 'Bo')
  expect((await ada.machine.vivim(['message', 'send', 'bo', 'For Bo only'])).stderr).toContain('Several chats have that name')
})

it('“vivim share” redacts private words and a secret named with --accept, and “vivim delete” offers to revoke the share', async (test) => {
  await requires(test, 'terminal')
  await using machine = await warmMachine()
  await using _node = await machine.serve([])
  const { call } = socketClient(socketOf(machine), undefined)
  const run = async (...args: string[]) => (await machine.done([...args, '--json'])).json()
  await call('profile.set', { handle: 'ada' })
  const unlabelled = Buffer.from(createHash('sha256').digest()).toString('base64').replaceAll(/\W/g, '')
  const snippet = await call('library.capture', { text: `Acme and Globex sent ${unlabelled}` })

  await run('share', 'words', '--add', 'Acme', '--add', 'Globex')
  expect(await run('share', 'words', '--remove', 'Globex')).toEqual({ words: ['Acme'] })
  const { stdout, stderr } = await machine.done(['share', snippet.id, '--preview'])
  const [, find = ''] = /--accept (\w+)/.exec(stdout + stderr) ?? []
  const { id: share } = await run('share', snippet.id, '--link', '--accept', find, '--yes')
  expect((await call('shares.get', { share })).content?.units).toMatchObject([
    { text: '[redacted] and Globex sent [redacted secret]' },
  ])

  const answers = [
    ['permanently?', 'y'],
    ['Revoke them?', 'y'],
  ] as const
  expect((await atTerminal(machine.line(['delete', snippet.id]), machine.environment, answers)).screen).toContain(share)
  expect((await call('shares.get', { share })).state).toBe('revoked')
  for (const flags of [[], ['--revoke']]) {
    const { id } = await call('library.capture', { text: `Deleted with ${flags}` })
    const { id: share } = await call('shares.create', { items: [id], policy: { link: true } })
    const result = [await run('delete', id, '--yes', ...flags), (await call('shares.get', { share })).state]
    expect(result).toEqual(flags.length > 0 ? [{}, 'revoked'] : [{ liveShares: [share] }, 'active'])
  }
})

it('“vivim share --heading” numbers its ids as parts, whose headings an edit replaces', async () => {
  await using machine = await warmMachine()
  await using _node = await machine.serve([])
  const { call } = socketClient(socketOf(machine), undefined)
  await call('profile.set', { handle: 'ada' })
  const ids: string[] = []
  for (const title of ['Rye bread', 'Wheat bread']) ids.push((await call('library.capture', { title, text: 'Knead it well' })).id)
  const suggested = await machine.done(['share', ...ids, '--suggest-headings', '--preview'])
  expect(suggested.stdout).toMatch(/^# 1\. Rye bread$.*^# 2\. Wheat bread$/ms)
  expect((await machine.vivim(['share', ...ids, '--heading', 'Rye', '--preview'])).stderr).toContain('has 2 parts')

  const headings = (...texts: string[]) => texts.flatMap((text) => ['--heading', text])
  const { id: share } = (await machine.done(['share', ...ids, ...headings('Rye', 'Wheat'), '--link', '--yes', '--json'])).json()
  await machine.done(['share', 'edit', share, ...headings('Dark', ''), '--yes'])
  const texts = (await call('shares.get', { share })).content?.units.map(({ text }) => text.trim())
  expect(texts).toEqual(['## 1. Dark', 'Knead it well', '## 2.', 'Knead it well'])
})
