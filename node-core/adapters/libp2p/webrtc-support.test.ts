import { expect, it } from 'vitest'
import { supportsWebRtc } from './webrtc-support.ts'

it.each([
  ['darwin', 'x64', '24.6.0', false],
  ['darwin', 'x64', '25.0.0', true],
  ['darwin', 'arm64', '22.6.0', false],
  ['darwin', 'arm64', '23.0.0', true],
  ['linux', 'x64', '6.1.0', true],
])('decides whether WebRTC works on %s %s with kernel %s: %s', (platform, arch, kernel, expected) => {
  expect(supportsWebRtc(platform, arch, kernel)).toBe(expected)
})
