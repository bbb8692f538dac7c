import { expect, it } from 'vitest'
import { hasBlockedPort } from './blocked-ports.ts'

it.each([
  ['candidate:1 1 udp 1677729535 192.0.2.1 6566 typ srflx raddr 0.0.0.0 rport 0', true],
  ['candidate:1 1 UDP 1677729535 2001:db8::1 10080 typ host', true],
  ['candidate:1 1 udp 1677729535 192.0.2.1 6567 typ srflx raddr 0.0.0.0 rport 0', false],
  ['candidate:1 1 udp 50339839 192.0.2.2 54959 typ relay raddr 192.0.2.1 rport 6566', false],
  ['', false],
])('judges a candidate by its own port only: %s', (candidate, blocked) => {
  expect(hasBlockedPort(candidate)).toBe(blocked)
})
