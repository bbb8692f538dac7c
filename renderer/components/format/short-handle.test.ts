import { expect, it } from 'vitest'
import { shortHandle } from './short-handle.ts'

it('shortens the handle bo@127.0.0.1:4747 to @bo, but shows bo@social.example in full', () => {
  for (const handle of ['bo', 'bo@127.0.0.1:4747', 'bo@[::1]:4747', 'bo@localhost']) expect(shortHandle(handle)).toBe('@bo')
  for (const handle of ['bo@social.example', 'bo@10.0.0.1.example:8443']) expect(shortHandle(handle)).toBe(`@${handle}`)
})
