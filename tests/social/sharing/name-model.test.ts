/** The name model's download and failures, without the model. `tests/e2e/name-model.test.ts` runs the real one. */
import type { ChildProcess } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { mkdir, readdir, symlink, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { createGuardedWeb } from '../../../node-core/adapters/web/guarded.ts'
import { textOf } from '../../../node-core/contract/social/post.ts'
import { download } from '../../../node-core/library/models/download.ts'
import { modelFiles } from '../../../node-core/library/models/files.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { mockHub } from '../../kit/models.ts'
import { loopbackOnly, type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf } from '../../kit/social/feed.ts'
import { claudeSession } from '../../kit/social/sessions.ts'

const { graph, vocabulary } = modelFiles.names.installed
const slowly = { timeout: 30_000 }
const modelOf = async (node: SocialNode) => (await node.call('models.list', {})).items[0]
async function installError(node: SocialNode, from?: string) {
  await node.call('models.install', { model: 'names', from })
  await expect.poll(async () => (await modelOf(node))?.state, slowly).toBe('absent')
  return (await modelOf(node))?.error
}
/** Files of the right sizes, which hold only zeros. */
async function writeWrongModel(folder: string): Promise<string> {
  await mkdir(folder, { recursive: true })
  for (const { name, bytes } of [graph, vocabulary]) {
    await writeFile(join(folder, name), '')
    await truncate(join(folder, name), bytes)
  }
  return folder
}

it('resumes an interrupted download through a redirect, and deletes a file with the wrong hash', async () => {
  const [served, folder, bytes] = [testFolder(), testFolder(), randomBytes(5_000_000)]
  await writeFile(join(served, 'file'), bytes)
  using hub = await mockHub(served)
  const web = createGuardedWeb({ names: { addressesOf: async () => [] }, dial: loopbackOnly, loopback: true })
  const file = { name: 'file', bytes: bytes.length, sha256: hash('sha256', bytes) }
  const options = {
    web,
    base: hub.url,
    folder,
    signal: new AbortController().signal,
    onProgress() {},
    retryDelays: { first: 1, most: 1 },
  }
  hub.options.failsFrom = 1
  await expect(download(file, options)).rejects.toMatchObject({ code: 'model-unreachable' })
  hub.options.failsFrom = Infinity
  await download(file, options)
  expect(hub.starts).toEqual([0, 4 * 1024 * 1024])
  await expect(download({ ...file, sha256: '0' }, options)).rejects.toMatchObject({ code: 'model-damaged' })
  expect(await readdir(folder)).toEqual([])
  web.close()
})

it('asks again for a range that failed, without downloading the others twice', async () => {
  const [served, folder, bytes] = [testFolder(), testFolder(), randomBytes(5_000_000)]
  await writeFile(join(served, 'file'), bytes)
  using hub = await mockHub(served)
  const web = createGuardedWeb({ names: { addressesOf: async () => [] }, dial: loopbackOnly, loopback: true })
  hub.options.faults.push('cut', undefined, 503, 429, 'cut')
  const options = { web, base: hub.url, folder, signal: new AbortController().signal, onProgress() {} }
  const file = { name: 'file', bytes: bytes.length, sha256: hash('sha256', bytes) }
  await download(file, { ...options, retryDelays: { first: 1, most: 1 } })
  expect([hub.starts, hub.options.faults]).toEqual([[0, 4 * 1024 * 1024], []])
  web.close()
})

it('names the error for a wrong folder, a cut or wrong download, a full disk and a redirect to a private address', async () => {
  const [served, modelsDir] = [await writeWrongModel(testFolder()), testFolder()]
  using hub = await mockHub(served)
  const outbound = { names: { addressesOf: async () => ['127.0.0.1'] } }
  await using node = await socialNode({ settings: { modelsHub: hub.url, modelsDir }, outbound })
  expect([(await modelOf(node))?.offered, hub.starts]).toEqual([true, []])
  expect(await installError(node, testFolder())).toEqual({ code: 'model-damaged', text: 'tokenizer.json is missing.' })
  expect((await installError(node, served))?.code).toBe('model-damaged')
  expect((await installError(node))?.code).toBe('model-damaged')
  if (process.platform === 'linux') {
    await symlink('/dev/full', join(modelsDir, 'names/download', vocabulary.name))
    expect((await installError(node))?.code).toBe('storage-full')
  }
  await truncate(join(served, vocabulary.name), 100)
  expect((await installError(node))?.code).toBe('model-damaged')
  hub.options.redirectsTo = `https://inside.example:${new URL(hub.url).port}`
  expect(await installError(node)).toEqual({ code: 'model-unreachable', text: 'That address is not on the public internet.' })
  await node.call('models.decline', { model: 'names' })
  expect((await modelOf(node))?.offered).toBe(false)
})

it('downloads nothing in Tor-only mode while Tor is not running', async () => {
  await using node = await socialNode({ settings: { torOnly: true, modelsHub: 'https://hub.example' } })
  expect(await installError(node)).toEqual({ code: 'model-unreachable', text: expect.stringContaining('Tor is not running') })
})

it('keeps the rules working with a damaged model, and sends nothing that was to be hidden unless the model is skipped', async () => {
  const [modelsDir, home] = [testFolder(), testFolder()]
  await writeWrongModel(join(modelsDir, 'names'))
  await using node = await socialNode({ handle: 'ada', home, settings: { modelsDir } })
  const policy = { circles: [await circleOf(node, 'Team', [])] }
  const { id: chat } = await node.call('chats.create', { name: 'Flat', members: [] })
  await node.call('shares.create', { comment: 'My son Theo is here', hidePersonal: true, policy })
  await node.call('chats.send', { chat, text: 'My son Theo is here' })
  expect((await modelOf(node))?.loaded).toBe(false)

  const session = claudeSession(home)
  session.turn('My son Theo is bored', 'Go out.')
  const source = { items: [await session.importInto(node)], hidePersonal: true }
  expect(await node.call('shares.preview', source)).toMatchObject({
    uncertain: [{ text: 'Theo' }],
    nameModel: { state: 'failed', error: { code: 'model-damaged' } },
  })
  expect((await modelOf(node))?.state).toBe('damaged')
  const refused = { code: 'names-unread' }
  await expect(node.call('shares.create', { ...source, policy })).rejects.toMatchObject(refused)
  await expect(node.call('shares.create', { items: source.items, accept: ['unlisted'], policy })).rejects.toMatchObject(refused)
  await expect(node.call('shares.file', source)).rejects.toMatchObject(refused)
  await expect(node.call('chats.send', { chat, share: source })).rejects.toMatchObject(refused)
  await expect(node.call('shares.invite', source)).rejects.toMatchObject(refused)

  const { invite } = await node.call('shares.invite', { ...source, nameModel: 'skip' })
  const { html } = await node.call('shares.invite-file', { link: invite.link })
  expect(html).toContain('is bored')
  expect(html).not.toMatch(/\bTheo\b/)

  const { id: share } = await node.call('shares.create', { ...source, policy, nameModel: 'skip' })
  session.turn('and tendayi too', 'Yes.')
  await expect(node.call('shares.update', { share, refresh: true })).rejects.toMatchObject(refused)
  await node.call('shares.follow', { share, automatic: true })
  await expect
    .poll(async () => (await node.call('shares.following', {})).items[0]?.waiting?.namesUnread, slowly)
    .toContain('failed its check')
  expect(textOf(await node.call('posts.open', { post: share }))).not.toMatch(/Theo|tendayi/)

  const text = Array.from({ length: 10_000 }, (_, at) => `this is line ${at} of it.`).join(' ')
  session.turn(text, 'Yes.')
  const items = [await session.importInto(node)]
  await expect(node.call('shares.create', { items, hidePersonal: true, policy })).rejects.toThrow('at most 200,000 characters')
})

it('shares nothing that a killed model process was to read', async () => {
  const modelsDir = testFolder()
  await writeWrongModel(join(modelsDir, 'names'))
  await using node = await socialNode({ handle: 'ada', settings: { modelsDir } })
  const { id } = await node.call('library.capture', { text: 'My son Theo is bored, and so is tendayi' })
  const source = { items: [id], hidePersonal: true }
  {
    function killModel(message: unknown) {
      const child = (message as { process: ChildProcess }).process
      child.once('spawn', () => child.spawnargs.join().includes('model-process') && child.kill('SIGKILL'))
    }
    subscribe('child_process', killModel)
    using _killing = { [Symbol.dispose]: () => void unsubscribe('child_process', killModel) }
    expect(await node.call('shares.preview', source)).toMatchObject({
      uncertain: [{ text: 'Theo' }],
      nameModel: { state: 'failed', error: { code: 'model-failed' }, blocksSharing: true },
    })
    await expect(node.call('shares.create', { ...source, policy: { link: true } })).rejects.toMatchObject({
      code: 'names-unread',
    })
    expect(await modelOf(node)).toMatchObject({ state: 'installed', loaded: false })
  }
  // Only a new process can tell that the files are wrong.
  expect((await node.call('shares.preview', source)).nameModel?.error?.code).toBe('model-damaged')
})

it('keeps hiding a name in updates when only the title introduced it', async () => {
  const home = testFolder()
  await using node = await socialNode({ handle: 'ada', home })
  const session = claudeSession(home)
  session.turn('My boss Quillon is away', 'Then ask Vondrak.')
  const source = { items: [await session.importInto(node)], title: 'My landlord Vondrak', hidePersonal: true }
  const { id: share } = await node.call('shares.create', { ...source, policy: { link: true } })
  await node.call('shares.edit', { share, title: 'Away' })
  session.turn('is vondrak in', 'Yes.')
  await node.call('shares.update', { share, refresh: true })
  expect(textOf(await node.call('posts.open', { post: share }))).toMatch(/ask \[redacted name 1\]\.\s+is \[redacted name 1\] in/)
})
