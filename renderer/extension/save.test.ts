/** The background script and the tab's script together, against imitated sites and an imitated node. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { chatUrls, type Mode, SITE_SECRET, siteResponse } from '../../tests/kit/browser/chat-sites.ts'

const NODE = 'http://127.0.0.1:1'
const stored: Record<string, unknown> = {}
const reload = vi.fn()
vi.stubGlobal('EXTENSION_VERSION', '0.9.0')
vi.stubGlobal('chrome', {
  runtime: {
    reload,
    getManifest: () => ({ version: world.folderVersion }),
    getURL: (path: string) => `chrome-extension://id/${path}`,
  },
  storage: { local: { get: async () => stored, set: async (values: object) => Object.assign(stored, values) } },
  scripting: {
    executeScript: async ({ func, args = [] }: { func?: (...given: unknown[]) => unknown; args?: unknown[] }) => [
      { result: await func?.(...args) },
    ],
  },
})
await import('./content.ts')
const { captureTab } = await import('./save.ts')

const usual = { mode: 'usual' as Mode, missing: [] as string[], limitedPath: '', folderVersion: '0.9.0', nodeVersion: '0.9.0' }
let world = usual
let asked: string[]
let sentFiles: number[]

function answerOfNode(path: string, body: string): unknown {
  if (path.endsWith('/version')) return { version: world.nodeVersion }
  if (path.endsWith('/files')) return { pointers: world.missing }
  if (path.endsWith('/captures')) sentFiles.push(JSON.parse(body).files?.length ?? 0)
  return { id: 'one', import: 'run' }
}

beforeEach(() => {
  ;[world, asked, sentFiles] = [{ ...usual }, [], []]
  Object.assign(stored, { connection: { address: NODE, token: 'token' }, 'chatgpt pause': undefined })
  vi.useFakeTimers()
  vi.stubGlobal('location', new URL(chatUrls.chatgpt))
  vi.stubGlobal('document', { cookie: '', querySelector: () => null })
  vi.stubGlobal(
    'FileReader',
    class {
      result = 'data:image/png;base64,AA=='
      onload = () => {}
      readAsDataURL = () => this.onload()
    },
  )
  vi.stubGlobal('fetch', async (address: string, init?: RequestInit) => {
    const url = new URL(address)
    if (url.protocol === 'chrome-extension:') return Response.json({ version: world.folderVersion })
    if (url.origin === NODE) return Response.json(answerOfNode(url.pathname, String(init?.body)))
    asked.push(url.pathname)
    const mode = url.pathname === world.limitedPath ? 'rate-limit' : world.mode
    const { body, ...rest } = siteResponse(url, { cookie: SITE_SECRET, ...init?.headers }, { mode, count: 6 })
    return new Response(body, rest)
  })
})
afterEach(() => void vi.useRealTimers())

const CHAT = ['/api/auth/session', '/backend-api/conversation/chat01']
const FILE = ['/backend-api/files/download/file_01', '/api/picture']
const saveAutomatically = () => captureTab(1, 'chatgpt', 'automatic')

it('asks the site for no file that the node has', async () => {
  await saveAutomatically()
  expect({ asked, sentFiles }).toEqual({ asked: CHAT, sentFiles: [0] })
})

it('sends a file that the node lacks, without reading the chat again', async () => {
  world.missing = ['file_01']
  await saveAutomatically()
  expect({ asked, sentFiles }).toEqual({ asked: [...CHAT, ...FILE], sentFiles: [0, 1] })
})

it('makes no request, even on a click, until the wait that the site named is over', async () => {
  world.limitedPath = '/backend-api/conversation/chat01'
  expect(await saveAutomatically()).toMatchObject({ fault: 'rate-limit', waitMs: 12_000 })
  world.limitedPath = ''
  vi.advanceTimersByTime(11_000)
  expect([await saveAutomatically(), await captureTab(1, 'chatgpt')]).toMatchObject([{ waitMs: 1000 }, { waitMs: 1000 }])
  expect(asked).toEqual(CHAT)
  vi.advanceTimersByTime(1000)
  expect(await saveAutomatically()).toMatchObject({ saved: { id: 'one' } })
})

it('waits longer each time that the site refuses again, until a save works', async () => {
  const waits = []
  for (const mode of ['rate-limit', 'rate-limit', 'rate-limit', 'usual', 'rate-limit'] as const) {
    world.mode = mode
    const { waitMs = 0 } = await saveAutomatically()
    waits.push(waitMs / 1000)
    vi.advanceTimersByTime(waitMs)
  }
  expect(waits).toEqual([12, 120, 240, 0, 12])
})

it('keeps the text and pauses when a file meets the rate limit', async () => {
  Object.assign(world, { missing: ['file_01'], limitedPath: FILE[0] })
  expect(await saveAutomatically()).toMatchObject({ saved: { id: 'one' }, waitMs: 12_000 })
})

it.each([
  ['0.10.0', 'extension-older'],
  ['0.9.0', undefined],
  ['0.9.0-rc.1', 'node-older'],
])('compares its version with a node of version %s: %s', async (nodeVersion, mismatch) => {
  world.nodeVersion = nodeVersion
  expect((await saveAutomatically()).mismatch).toBe(mismatch)
})

it('restarts instead of reading a tab once its folder holds another version', async () => {
  world.folderVersion = '0.10.0'
  expect(await saveAutomatically()).toEqual({ fault: 'updated' })
  vi.runAllTimers()
  expect(reload).toHaveBeenCalledOnce()
  expect(asked).toEqual([])
})
