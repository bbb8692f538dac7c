/** The parts of the self-test that use a node. The user's settings, variables, data and keys are never read. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { systemClock as clock, systemRandom as random } from '../../adapters/clock.ts'
import { openFileKeychain } from '../../adapters/keychain-file/keychain.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { type Config, readConfig } from '../../config/config.ts'
import type { ConversationId } from '../../contract/ids.ts'
import type { Checker } from '../../contract/self-test.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { NodeClient } from '../client/client.ts'
import { inProcessClient } from '../client/in-process.ts'
import { checkAgentParts } from './agent-parts.ts'
import { SAMPLE_ADDRESS, SAMPLE_ENDING, SAMPLE_WORD, sampleExport } from './sample.ts'

const POLL_MS = 50

function expect(condition: unknown, fault: string): asserts condition {
  if (!condition) throw new Error(fault)
}

async function until<T>(signal: AbortSignal, find: () => Promise<T | undefined | false>): Promise<T> {
  for (;;) {
    const found = await find()
    if (found) return found
    await setTimeout(POLL_MS, undefined, { signal })
  }
}

/** `folder` is empty, and `page` is the built UI. */
export async function checkNode(checker: Checker, folder: string, page: string | undefined): Promise<void> {
  const { check } = checker
  await using nodes = new AsyncDisposableStack()
  const environment = { HOME: folder, USERPROFILE: folder, APPDATA: folder, LOCALAPPDATA: folder, XDG_CONFIG_HOME: folder }

  /** A peer that is given only `p2pListen` uses no discovery, relay or port mapping. */
  async function open(name: string, keychain: Keychain, p2pListen: string[]) {
    const { createNode } = await import('../../app/node.ts')
    const config = readConfig({ data: join(folder, name), port: 0, deviceName: name, p2pListen }, environment)
    const node = nodes.use(await createNode(config, { keychain, logger: { info() {}, error() {} }, ...(page && { page }) }))
    return { node, config, client: inProcessClient(node, undefined) }
  }
  async function startPeer(name: string, keychain: Keychain) {
    const { node, config, client } = await open(name, keychain, ['/ip4/127.0.0.1/tcp/0'])
    const { url } = await node.listen()
    await client.call('profile.set', { handle: name })
    return { client, config, url }
  }
  const finds = async (client: NodeClient, signal: AbortSignal): Promise<boolean> =>
    (await client.call('search.find', { q: SAMPLE_WORD }, signal)).items.length > 0

  let keychain: Keychain
  let author: NodeClient
  let settings: Config
  let reader: NodeClient
  let items: ConversationId[]

  await check('passphrase file', [], async () => {
    keychain = await openFileKeychain({
      directory: join(folder, 'keys'),
      passphrase: Buffer.from(random(16).toHex()),
      random,
    })
    await keychain.set('self-test', random(32))
  })
  await check('database', [], async () => {
    const { default: Database } = await import('better-sqlite3')
    new Database(':memory:').exec('CREATE VIRTUAL TABLE words USING fts5(text)').close()
  })
  await check('node', ['passphrase file', 'database'], async (signal) => {
    const { client, config, url } = await startPeer('author', keychain)
    author = client
    settings = config
    const { get } = await import('node:http')
    for (const path of ['/readyz', '/']) {
      // Unlike fetch, this never goes through a proxy that the user has configured.
      const status = await new Promise((resolve, reject) =>
        get(url + path, { signal, agent: false }, (reply) => resolve(reply.resume().statusCode)).on('error', reject),
      )
      expect(status === 200, `${path} answered with status ${status}.`)
    }
  })
  await check('import', ['node'], async (signal) => {
    const name = 'conversations.json'
    await writeFile(join(folder, name), sampleExport())
    // The sample is too small to get its own process otherwise.
    const { importer, end } = (await import('../../app/workers/importer-handle.ts')).importerInProcess('export')
    const [recognised] = await importer.recognise(folder, [name]).finally(end)
    expect(recognised?.format === 'claude', 'The sample’s format was not recognized.')
    const run = { import: (await author.call('imports.open', { paths: [join(folder, name)] }, signal)).id }
    for await (const { event } of author.events('imports.events', run, signal)) if (event === 'done') break
    const { state, error } = await author.call('imports.report', run, signal)
    items = (await author.call('conversations.list', {}, signal)).items.map(({ id }) => id)
    expect(state === 'done' && items.length === 1, error?.detail ?? 'The sample was not imported.')
  })
  await check('search', ['import'], async (signal) => expect(await finds(author, signal), 'A word of the sample was not found.'))
  await check('redaction', ['import'], async (signal) => {
    const text = JSON.stringify((await author.call('shares.preview', { items }, signal)).content)
    expect(text.includes(SAMPLE_WORD) && !text.includes(SAMPLE_ADDRESS), 'A mail address was not redacted.')
  })
  await check('rendering', ['redaction'], async (signal) => {
    const { html } = await author.call('shares.file', { items, withName: true }, signal)
    expect(html.includes(SAMPLE_ENDING) && html.includes('<math'), 'The page lacks part of the conversation.')
    const encrypted = await author.call('shares.file', { comment: SAMPLE_WORD, passphrase: 'a passphrase for a test' }, signal)
    expect(!encrypted.html.includes(SAMPLE_WORD), 'A file with a passphrase was not encrypted.')
  })
  await check('backup and restore', ['search'], async (signal) => {
    const { phrase } = await author.call('account.phrase', {}, signal)
    const { path } = await author.call('backups.create', { path: join(folder, 'self-test.backup') }, signal)
    const { restoreBackup } = await import('../../app/restore/restore.ts')
    const keys = new MemoryKeychain()
    const device = { name: 'restored', kind: 'server' } as const
    await restoreBackup(path, { dataDirectory: join(folder, 'restored'), phrase, keychain: keys, clock, random, device, signal })
    expect(await finds((await open('restored', keys, [])).client, signal), 'The restored library lacks the sample.')
  })
  await checkAgentParts(checker, () => ({ config: settings, client: author }), environment)
  await check('invite', ['node'], async (signal) => {
    reader = (await startPeer('reader', new MemoryKeychain())).client
    for (const client of [author, reader])
      await until(signal, async () => {
        const { state, addresses } = await client.call('network.status', {}, signal)
        expect(state !== 'failed', 'The peer did not start.')
        return addresses.length > 0
      })
    const { link } = await author.call('invites.create', {}, signal)
    await reader.call('invites.accept', { text: link }, signal)
    await until(signal, async () => (await reader.call('invites.connections', {}, signal)).items[0]?.state === 'connected')
  })
  await check('large share', ['invite', 'redaction'], async (signal) => {
    const { did } = await reader.call('account.get', {}, signal)
    const { id } = await author.call('shares.create', { items, policy: { people: [did] } }, signal)
    await until(signal, async () => (await reader.call('feed.list', {}, signal)).items.some((post) => post.id === id))
    const content = await reader.call('posts.open', { post: id }, signal)
    expect(JSON.stringify(content).includes(SAMPLE_ENDING), 'The share arrived incomplete.')
  })
  await check('chat', ['invite'], async (signal) => {
    const { did } = await reader.call('account.get', {}, signal)
    const { id } = await author.call('chats.open', { who: did }, signal)
    await author.call('chats.send', { chat: id, text: SAMPLE_WORD }, signal)
    await until(signal, async () =>
      (await reader.call('chats.messages', {}, signal)).items.some(({ text }) => text === SAMPLE_WORD),
    )
  })
}
