import { expect, it } from 'vitest'
import { shortHandle } from './short-handle.ts'

it('omits a handle’s host when the host is an IP address or localhost, but shows a domain name in full', () => {
  for (const handle of ['bo', 'bo@127.0.0.1:4747', 'bo@[::1]:4747', 'bo@localhost']) expect(shortHandle(handle)).toBe('@bo')
  for (const handle of ['bo@social.example', 'bo@10.0.0.1.example:8443']) expect(shortHandle(handle)).toBe(`@${handle}`)
})
