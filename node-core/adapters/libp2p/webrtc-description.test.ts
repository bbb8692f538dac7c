import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { createAddressPolicy } from './address-policy.ts'
import { permittedDescription } from './webrtc-description.ts'

const { mayDial } = createAddressPolicy({ internet: true, listen: [] }, { subnets: () => [], lookup: async () => [] })
const candidate = (address: string, type = 'host') => `a=candidate:1 1 UDP 2122317823 ${address} 4000 typ ${type}`
const head = ['v=0', 'm=application 9 UDP/DTLS/SCTP webrtc-datachannel', 'a=ice-ufrag:abcd', 'a=fingerprint:sha-256 AA:BB']

it('keeps public candidates, and drops those for private, loopback and link-local addresses and for host names', () => {
  const kept = [candidate('11.1.1.1'), `${candidate('11.2.2.2', 'relay')} raddr 0.0.0.0 rport 0`]
  const dropped = ['127.0.0.1', '10.0.0.5', '169.254.1.1', '::1', '::ffff:10.0.0.5', 'printer.local'].map((one) => candidate(one))
  const sdp = [...head, ...dropped, ...kept].join('\r\n')
  expect(permittedDescription(sdp, mayDial)).toBe(`${[...head, ...kept].join('\r\n')}\r\n`)
})

it('lets no private candidate through, however its line is spaced, cased or joined to another', async () => {
  const filler = fc.string({ unit: fc.constantFrom(' ', '\t', '\r', '\n', '\0', 'a', '='), maxLength: 4 })
  await fc.assert(
    fc.property(fc.constantFrom(...head, candidate('11.1.1.1')), filler, filler, (line, before, inside) => {
      const sdp = `${line}${before}a=${inside}CANDIDATE:1 1 udp 1 10.0.0.5 80 typ host`
      expect(permittedDescription(sdp, mayDial)).not.toMatch(/^\s*a=\s*candidate:.*10\.0\.0\.5/im)
    }),
  )
})
