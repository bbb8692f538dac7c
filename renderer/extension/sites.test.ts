import { expect, it, vi } from 'vitest'
import { chatUrls, type Mode, SITE_SECRET, siteResponse } from '../../tests/kit/browser/chat-sites.ts'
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

it.each([
  ['broken-page', chatUrls.chatgpt, 'site-failed', 4],
  ['signed-out', chatUrls.chatgpt, 'signed-out', 1],
  ['signed-out', chatUrls.grok, 'signed-out', 1],
  ['challenge', chatUrls.claude, 'challenge', 1],
  ['rate-limit', chatUrls.claude, 'challenge', 1],
  ['usual', 'https://claude.ai/new', 'no-conversation', 0],
  ['no-token', chatUrls.gemini, 'changed', 0],
] as const)('in the state “%s”, %s fails with “%s” after %i requests', async (mode, url, fault, count) => {
  const requests = openTab(url, mode, 100)
  await expect(readSite()).rejects.toMatchObject({ fault })
  expect(requests).toHaveLength(count)
})
