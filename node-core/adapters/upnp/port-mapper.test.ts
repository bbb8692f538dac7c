import { expect, it } from 'vitest'
import { type Gateway, likelyRouters, UpnpError } from './gateway.ts'
import { mapPort } from './port-mapper.ts'

it.each([725, 402])('asks for a permanent lease after error %i, and gives up if that is refused too', async (code) => {
  for (const allowsPermanent of [true, false]) {
    const leases: unknown[] = []
    const gateway: Gateway = {
      client: '192.168.1.5',
      async run(_action, { NewLeaseDuration }) {
        leases.push(NewLeaseDuration)
        if (NewLeaseDuration !== 0 || !allowsPermanent) throw new UpnpError(code)
        return () => ''
      },
    }
    const port = await mapPort(gateway, { protocol: 'tcp', port: 4001 }, 4001, new AbortController().signal)
    expect({ port, leases }).toEqual({ port: allowsPermanent ? 4001 : undefined, leases: [3600, 0] })
  }
})

it('expects the router at either end of the subnet', () => {
  expect(likelyRouters('192.168.5.77', 22)).toEqual(['192.168.4.1', '192.168.7.254'])
  expect(likelyRouters('10.0.0.1', 24)).toEqual(['10.0.0.254'])
  expect(likelyRouters('11.0.0.7', 32)).toEqual([])
})
