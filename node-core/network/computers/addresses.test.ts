import { expect, it } from 'vitest'
import { traitsOf } from '../../contract/tunnel.ts'
import { syncOrigins } from './addresses.ts'

const url = 'https://ada.example'

it.each([
  [{ provider: 'tailscale', tailnet: true }, [url]],
  [{ provider: 'ssh', tls: 'node' }, [url]],
  [{ provider: 'ssh' }, []],
  [{ provider: 'cloudflared' }, []],
] as const)('syncs through the tunnel %o only if nobody else can read it', (choice, expected) => {
  expect(syncOrigins(undefined, { url, traits: traitsOf(choice) })).toEqual(expected)
})

it('syncs at a public URL only over HTTPS', () => {
  expect([url, 'http://ada.example'].flatMap((one) => syncOrigins(one, { url: null, traits: null }))).toEqual([url])
})
