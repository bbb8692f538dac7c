import { expect, it } from 'vitest'
import { diagnose } from './diagnosis.ts'

it.each([
  { hasMailbox: false, severity: 'warning' },
  { hasMailbox: true, severity: 'info' },
])('reports an unreachable IPFS network as $severity when hasMailbox is $hasMailbox', ({ hasMailbox, severity }) => {
  const findings = diagnose({
    mode: 'internet',
    state: 'running',
    reachability: 'lan',
    peers: 0,
    relays: [],
    relayedPeers: 0,
    missingTransports: [],
    failure: '',
    torOnly: false,
    ipfs: true,
    ipfsUnreachable: true,
    hasMailbox,
  })
  expect(findings[0]).toMatchObject({ code: 'ipfs-unreachable', severity })
})
