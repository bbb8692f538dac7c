import { expect, it } from 'vitest'
import { createClients } from './clients.ts'

it('falls back to the known redirect only for a known app whose document is refused', async () => {
  const refuse = async (url: string) => ({ url, status: 403, headers: {}, body: new Uint8Array() })
  const find = createClients({ now: () => 0 }, () => ({ request: refuse, get: refuse, async check() {}, close() {} }))
  expect((await find('https://claude.ai/oauth/mcp-oauth-client-metadata')).redirects).toEqual([
    'https://claude.ai/api/mcp/auth_callback',
  ])
  await expect(find('https://claude.ai/oauth/other')).rejects.toThrow('could not be fetched')
})
