import { expect, it } from 'vitest'
import { supportsWebRtc } from './webrtc-support.ts'

it.each([
  ['darwin', 'x64', '24.6.0', false],
  ['darwin', 'x64', '25.0.0', true],
  ['darwin', 'arm64', '22.6.0', false],
  ['darwin', 'arm64', '23.0.0', true],
  ['linux', 'x64', '6.1.0', true],
])(
  'decides WebRTC support on the platform %s with the CPU %s and the kernel version %s (supported: %s)',
  async (platform, arch, kernel, expected) => {
    expect(await supportsWebRtc(platform, arch, kernel)).toBe(expected)
  },
)

it('turns WebRTC off on Windows, but not on Linux, when “localhost” does not resolve', async () => {
  const unknown = () => Promise.reject(new Error('ENOTFOUND'))
  expect(await supportsWebRtc('win32', 'x64', '10.0', async () => ({ address: '::1' }))).toBe(true)
  expect(await supportsWebRtc('win32', 'x64', '10.0', unknown)).toBe(false)
  expect(await supportsWebRtc('linux', 'x64', '6.1.0', unknown)).toBe(true)
})
