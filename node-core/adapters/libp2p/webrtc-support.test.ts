import { expect, it } from 'vitest'
import { supportsWebRtc } from './webrtc-support.ts'

it('uses WebRTC on every Mac', async () => {
  expect(await supportsWebRtc('darwin')).toBe(true)
})

it('turns WebRTC off on Windows, but not on Linux, when “localhost” does not resolve', async () => {
  const unknown = () => Promise.reject(new Error('ENOTFOUND'))
  expect(await supportsWebRtc('win32', async () => ({ address: '::1' }))).toBe(true)
  expect(await supportsWebRtc('win32', unknown)).toBe(false)
  expect(await supportsWebRtc('linux', unknown)).toBe(true)
})
