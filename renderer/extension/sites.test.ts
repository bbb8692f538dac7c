import { expect, it, vi } from 'vitest'
import { chatUrls, type Mode, SITE_SECRET, siteResponse } from '../../tests/kit/browser/chat-sites.ts'
import { addressOfPage } from './pages.ts'
import { readSite } from './sites.ts'

/** Imitates a tab at `url`. Returns the list to which its requests are added. */
function openTab(url: string, mode: Mode, count = 6): string[] {
  const requests: string[] = []
  vi.stubGlobal('location', new URL(url))
  vi.stubGlobal('document', { cookie: '', scripts: [], querySelector: () => null })
  vi.stubGlobal('fetch', async (address: string, init?: RequestInit) => {
    requests.push(address)
    const headers = { cookie: SITE_SECRET, ...init?.headers }
    const { body, ...rest } = siteResponse(new URL(address), headers, { mode, count })
    return new Response(body, rest)
  })
  return requests
}

it('reads a long ChatGPT conversation page by page, and returns no credential', async () => {
  openTab(chatUrls.chatgpt, 'paged', 100)
  const read = await readSite()
  expect(read?.capture.replies.map((reply) => JSON.parse(reply).messages.length)).toEqual([40, 40, 20])
  expect(JSON.stringify(read)).not.toContain(SITE_SECRET)
})

it('reads a share page from its public route', async () => {
  openTab('https://claude.ai/share/share01', 'signed-out')
  expect((await readSite())?.capture).toMatchObject({ shared: true, replies: [expect.stringContaining('claude message 5')] })
})

it('reads the share of a Claude workspace from its organization’s route', async () => {
  const requests = openTab('https://claude.ai/share/team01', 'usual')
  expect((await readSite())?.capture).toMatchObject({ shared: true, id: 'team01' })
  expect(requests.at(-1)).toContain('/api/organizations/org/chat_snapshots/team01')
})

it.each([
  ['https://claude.ai/cowork/cse_0123456789abcdef', 'usual'],
  ['https://claude.ai/share/team01', 'signed-out'],
  ['https://chatgpt.com/share/e/team01', 'usual'],
] as const)('leaves %s to the page’s text in the state “%s”', async (url, mode) => {
  openTab(url, mode)
  expect(await readSite()).toBeUndefined()
})

it.each([
  ['https://claude.ai/cowork/cse_0123456789abcdef?key=1', 'https://claude.ai/cowork/cse_0123456789abcdef'],
  ['https://claude.ai/new?incognito', 'https://claude.ai/'],
  ['https://chat.example/new', 'https://chat.example/new'],
])('saves the text of %s under %s', (url, address) => {
  openTab(url, 'usual')
  expect(addressOfPage()).toBe(address)
})

it.each([
  ['broken-page', chatUrls.chatgpt, 'site-failed', 4],
  ['signed-out', chatUrls.chatgpt, 'signed-out', 1],
  ['signed-out', chatUrls.grok, 'signed-out', 1],
  ['challenge', chatUrls.claude, 'challenge', 1],
  ['rate-limit', chatUrls.claude, 'rate-limit', 1],
  ['rate-limit', 'https://claude.ai/share/share01', 'rate-limit', 1],
  ['rate-limit', 'https://chatgpt.com/share/share01', 'rate-limit', 1],
  ['no-token', chatUrls.gemini, 'changed', 0],
] as const)('in the state “%s”, %s fails with “%s” after %i requests', async (mode, url, fault, count) => {
  const requests = openTab(url, mode, 100)
  await expect(readSite()).rejects.toMatchObject({ fault })
  expect(requests).toHaveLength(count)
})
