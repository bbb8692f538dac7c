/** The real updater refuses unsigned, wrongly signed, downgraded, truncated and altered updates from a server on loopback. */
import { createHash, generateKeyPairSync, type KeyObject, sign } from 'node:crypto'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type RequestOptions, request, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { ElectronHttpExecutor } from 'electron-updater/out/electronHttpExecutor.js'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { AppImage } from '../../main/updates/app-image.ts'
import { createEngine } from '../../main/updates/engine.ts'
import type { Engine } from '../../main/updates/updates.ts'
import { type Release, releaseKey, signedPrefix } from '../../node-core/util/releases/release.ts'
import { fileFolder } from '../kit/cleanup.ts'

const folder = fileFolder()
const image = join(folder, 'VIVIM.AppImage')
const program = Buffer.alloc(300_000, 'new program ')
const { privateKey, publicKey } = generateKeyPairSync('ed25519')
const stranger = generateKeyPairSync('ed25519').privateKey
const key = releaseKey(Buffer.from(publicKey.export({ format: 'jwk' }).x ?? '', 'base64url').toString('base64'))
const name = `VIVIM-2.0.0-${process.arch}.AppImage`
const release: Release = {
  channel: 'stable',
  system: 'linux',
  version: '2.0.0',
  notes: '',
  files: [{ name, arch: 'universal', sha512: createHash('sha512').update(program).digest('base64'), size: program.length }],
}
const signed = (change: Partial<Release> = {}, secret: KeyObject = privateKey): string => {
  const text = JSON.stringify({ ...release, ...change })
  return JSON.stringify({ release: text, signature: sign(null, Buffer.from(signedPrefix + text), secret).toString('base64') })
}

/** Electron's own loading, with Node's requests under it. */
class PlainExecutor extends ElectronHttpExecutor {
  override createRequest(options: RequestOptions, callback: (response: unknown) => void): never {
    return request(options, callback) as never
  }
}

/** The server's responses by path. */
let answers: Record<string, (response: ServerResponse) => void>
let asked: { path: string; headers: string }[]
const server = createServer((incoming, response) => {
  asked.push({ path: incoming.url ?? '', headers: JSON.stringify(incoming.headers) })
  const answer = answers[incoming.url ?? '']
  if (answer) answer(response)
  else response.writeHead(404).end()
})
const serve = (content: string | Buffer) => (response: ServerResponse) => void response.end(content)
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)))
afterAll(() => {
  server.close()
})

const unending = new AbortController().signal
let engine: Engine
let home: string
beforeEach(() => {
  asked = []
  answers = { '/stable-linux.json': serve(signed()), [`/${name}`]: serve(program) }
  home = mkdtempSync(join(folder, 'home-'))
  writeFileSync(image, 'old program')
  writeFileSync(join(home, 'app-update.yml'), 'updaterCacheDirName: vivim-updater\n')
  const updater = new AppImage(image, {
    version: '1.0.0',
    name: 'vivim',
    isPackaged: true,
    appUpdateConfigPath: join(home, 'app-update.yml'),
    userDataPath: home,
    baseCachePath: join(home, 'cache'),
    whenReady: () => Promise.resolve(),
    relaunch: () => undefined,
    quit: () => undefined,
    onQuit: () => undefined,
  })
  mkdirSync(join(home, 'cache'))
  process.env['APPIMAGE'] = image
  Reflect.set(updater, 'httpExecutor', new PlainExecutor())
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)
  engine = createEngine({
    url,
    key,
    installation: { version: '1.0.0', system: 'linux', arch: process.arch },
    read: async (address) => {
      const answer = await fetch(address)
      if (!answer.ok) throw new Error(`answered ${answer.status}`)
      return await answer.text()
    },
    updater,
    install: () => void updater.install(true, false),
  })
})

const update = async () => {
  const offer = await engine.find('stable')
  if (offer) await engine.load(offer, () => undefined, unending)
  engine.install({ start: false })
}
/** Nothing of an update is left where the app is, nor anything that could be taken for one. */
const untouched = () => {
  expect(readFileSync(image, 'utf8')).toBe('old program')
  expect(readdirSync(folder).filter((one) => one.endsWith('.new'))).toEqual([])
}

describe('the updater', () => {
  it('replaces the installed app with a signed release’s file, after a download that reports progress', async () => {
    const offer = await engine.find('stable')
    if (!offer) throw new Error('nothing was offered')
    const shares: number[] = []
    await engine.load(offer, (share) => void shares.push(share), unending)
    expect(readFileSync(image, 'utf8')).toBe('old program')
    engine.install({ start: false })
    expect(readFileSync(image).equals(program)).toBe(true)
    if (process.platform !== 'win32') expect(statSync(image).mode & 0o777).toBe(0o755)
    expect(shares.every((share) => share > 0 && share <= 1)).toBe(true)
    expect(asked.map(({ path }) => path)).toEqual(['/stable-linux.json', `/${name}`])
  })

  it('sends the update server no cookie, credential, rollout id or installed version in its request headers', async () => {
    await update()
    expect(asked.map(({ headers }) => headers).join()).not.toMatch(/staging|cookie|authorization|1\.0\.0/i)
  })

  it.each([
    ['unsigned', () => JSON.stringify(release)],
    ['signed by somebody else', () => signed({}, stranger)],
    ['for another channel', () => signed({ channel: 'beta' })],
    ['for another system', () => signed({ system: 'darwin' })],
    [
      'naming a file outside its folder',
      () => signed({ files: [{ ...release.files[0], name: '../../evil' } as Release['files'][0]] }),
    ],
    ['truncated', () => signed().slice(0, 100)],
  ])('fails with “untrusted”, and downloads no program file, when the release manifest is %s', async (_, text) => {
    answers['/stable-linux.json'] = serve(text())
    await expect(update()).rejects.toMatchObject({ why: 'untrusted' })
    expect(asked).toHaveLength(1)
    untouched()
  })

  it.each(['1.0.0', '0.9.9', '1.0.0-beta.1'])(
    'offers no update for the release version %s, which is not newer than the installed 1.0.0',
    async (version) => {
      answers['/stable-linux.json'] = serve(signed(version.includes('-') ? { version, channel: 'beta' } : { version }))
      if (version.includes('-')) answers['/beta-linux.json'] = serve(signed({ version, channel: 'beta' }))
      expect(await engine.find(version.includes('-') ? 'beta' : 'stable')).toBeUndefined()
      engine.install({ start: false })
      untouched()
    },
  )

  it.each([
    ['has different content', Buffer.alloc(program.length, 'evil program')],
    ['is truncated', program.subarray(0, 200_000)],
    ['is longer than declared', Buffer.concat([program, Buffer.alloc(5_000_000)])],
    ['is empty', Buffer.alloc(0)],
  ])('fails with “damaged”, and leaves the installed app unchanged, when the downloaded file %s', async (_, content) => {
    answers[`/${name}`] = serve(content)
    await expect(update()).rejects.toMatchObject({ why: 'damaged' })
    engine.install({ start: false })
    untouched()
  })

  it('aborts an endless download, even when the server declares no length', async () => {
    answers[`/${name}`] = (response) => {
      const more = () => {
        while (response.write(program)) if (response.destroyed) return
      }
      response.on('drain', more)
      more()
    }
    await expect(update()).rejects.toMatchObject({ why: 'damaged' })
    untouched()
  })

  it('installs a beta release when its download starts right after a stable release’s download was cancelled', async () => {
    const beta = Buffer.alloc(program.length, 'beta program ')
    const file = { name: 'beta.AppImage', arch: 'universal' as const, size: beta.length }
    const sha512 = createHash('sha512').update(beta).digest('base64')
    answers['/beta-linux.json'] = serve(signed({ channel: 'beta', version: '3.0.0', files: [{ ...file, sha512 }] }))
    answers['/beta.AppImage'] = serve(beta)
    const started = new Promise<void>((resolve) => {
      answers[`/${name}`] = (response) => {
        response.write(program.subarray(0, 1000))
        resolve()
      }
    })
    const [older, newer] = [await engine.find('stable'), await engine.find('beta')]
    if (!older || !newer) throw new Error('nothing was offered')
    const stop = new AbortController()
    const first = engine.load(older, () => undefined, stop.signal)
    await started
    stop.abort()
    const second = engine.load(newer, () => undefined, unending)
    await expect(first).rejects.toThrow()
    await second
    engine.install({ start: false })
    expect(readFileSync(image).equals(beta)).toBe(true)
  })

  it('fails with “unreachable” while the update server lacks the release manifest or the program file', async () => {
    delete answers[`/${name}`]
    await expect(update()).rejects.toMatchObject({ why: 'unreachable' })
    delete answers['/stable-linux.json']
    await expect(update()).rejects.toMatchObject({ why: 'unreachable' })
    untouched()
    answers = { '/stable-linux.json': serve(signed()), [`/${name}`]: serve(program) }
    await update()
    expect(readFileSync(image).equals(program)).toBe(true)
  })
})
