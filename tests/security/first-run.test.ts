/** Who may see the recovery phrase and the node's folders. */
import { mkdir, mkdtemp, readdir, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { browserSession, callOver } from '../kit/nodes/browser-session.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

const passphrase = 'correct horse'
let node: SocialNode
let folder: string
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vivim-folders-'))
  node = await socialNode({
    settings: { publicUrl: 'https://vivim.example' },
    keychain: (directory) => openQuickKeychain(directory, passphrase),
  })
})
afterAll(() => Promise.all([node.close(), rm(folder, { recursive: true })]))

type Session = ReturnType<typeof callOver>
async function expectRefused(session: Session, headers = {}) {
  const calls = {
    'phrase': {},
    'phrase/confirm': { phrase: 'x' },
    'folders': { path: folder },
    'backups': { path: folder },
    'backups/check': { path: folder, phrase: 'x' },
  }
  for (const [route, body] of Object.entries(calls))
    expect(await session(`POST first-run/${route}`, body, headers), route).toMatchObject({ code: 'forbidden' })
}

it('first-run setup shows the recovery phrase only to a browser session that has entered the passphrase', async () => {
  const session = await browserSession(node)
  expect(await session('POST first-run/state', {})).toEqual({ state: 'needs-passphrase' })
  expect(await session('POST first-run/proof', { passphrase: 'wrong' })).toMatchObject({ code: 'keychain-wrong-passphrase' })
  await expectRefused(session)
  await session('POST first-run/proof', { passphrase })
  expect(await session('POST first-run/phrase', {})).toEqual(await node.call('account.phrase', {}))
  await expectRefused(await browserSession(node))
})

it('refuses a browser session’s request for a sign-in link that would skip the first-run passphrase check', async () => {
  const session = await browserSession(node, { proof: true })
  expect(await session('POST links', { proof: true })).toMatchObject({ code: 'forbidden' })
})

it.each([{ 'x-forwarded-for': '192.0.2.1' }, { forwarded: 'for=192.0.2.1' }, { host: 'vivim.example' }])(
  'refuses first-run setup calls, even from the owner, when the request has the proxy or public host header %o',
  async (headers) => {
    const session = await browserSession(node, { proof: true })
    expect(await session('POST first-run/state', {}, headers)).toEqual({ state: 'elsewhere' })
    expect(await session('POST first-run/proof', { passphrase }, headers)).toMatchObject({ code: 'forbidden' })
    await expectRefused(session, headers)
    const ownComputerOnly = {
      'POST first-run/data-folder': {},
      'POST first-run/passphrase': { current: passphrase, next: 'another passphrase' },
      'POST connection/lan-access': { open: false },
      'POST first-run/restore': { phrase: 'any' },
      'POST nodes/join': { link: 'vivim://pair/x' },
      'POST tunnel/sign-in': {},
      'GET tunnel/programs': undefined,
    }
    for (const [route, body] of Object.entries(ownComputerOnly))
      expect(await session(route, body, headers), route).toMatchObject({ code: 'forbidden' })
  },
)

it('refuses calls to the first-run setup API made with an API token, even with the right passphrase', async () => {
  const session = callOver(node.url, (await node.call('tokens.create', { name: 'script', scopes: ['write', 'share'] })).token)
  expect(await session('POST first-run/proof', { passphrase })).toMatchObject({ code: 'forbidden' })
  await expectRefused(session)
})

it('omits hidden folders from the backup folder picker, and refuses the node’s data folder as the backup folder', async () => {
  const session = await browserSession(node, { proof: true })
  for (const name of ['Disk', '.hidden']) await mkdir(join(folder, name))
  expect((await session('POST first-run/folders', { path: folder })).folders).toEqual([
    { name: 'Disk', path: join(folder, 'Disk') },
  ])
  expect(await session('POST first-run/backups', { path: node.data })).toMatchObject({ code: 'bad-request' })
  expect(await readdir(node.data)).not.toContain('VIVIM Backups')
  await session('POST first-run/backups', { path: folder })
  expect(await node.call('backups.schedule', {})).toMatchObject({ folder: join(folder, 'VIVIM Backups'), every: 24 })
})

it('verifies a backup and changes the passphrase for a browser on the node’s own computer', async () => {
  const session = await browserSession(node, { proof: true })
  const path = join(folder, 'one.backup')
  await writeFile(path, (await node.client().download('backups.get', {})).bytes)
  const { phrase } = await node.call('account.phrase', {})
  expect(await session('POST first-run/backups/check', { path, phrase })).toEqual({ created: expect.any(Number) })
  await truncate(path, (await stat(path)).size - 10)
  expect(await session('POST first-run/backups/check', { path, phrase })).toMatchObject({ code: 'backup-damaged' })

  const change = (current: string, next: string) => session('POST first-run/passphrase', { current, next })
  expect(await change(passphrase, 'another passphrase')).toEqual({})
  expect(await change(passphrase, 'a third passphrase')).toMatchObject({ code: 'keychain-wrong-passphrase' })
  expect(await change('another passphrase', passphrase)).toEqual({})
})

it('refuses to show the recovery phrase again during setup once the user has confirmed the phrase', async () => {
  const session = await browserSession(node, { proof: true })
  await session('POST first-run/phrase/confirm', await session('POST first-run/phrase', {}))
  expect((await node.call('status.get', {})).warnings).toEqual([])
  expect(await session('POST first-run/phrase', {})).toMatchObject({ code: 'phrase-confirmed' })
})

it('first-run setup answers “too-many-requests” even to the right passphrase after ten wrong guesses', async () => {
  const session = await browserSession(node)
  for (let n = 0; n < 10; n++) await session('POST first-run/proof', { passphrase: 'wrong' })
  expect(await session('POST first-run/proof', { passphrase })).toMatchObject({ code: 'too-many-requests' })
})
