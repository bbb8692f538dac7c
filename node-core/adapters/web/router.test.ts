import { Socket } from 'node:net'
import { expect, it } from 'vitest'
import { createProxyChoice } from './proxy-choice.ts'
import { createRouter } from './router.ts'

/** Connects to a relay while the system's proxy is down, and returns the addresses that were dialled. */
async function dialled(answer: string, address: string): Promise<string[]> {
  const tried: string[] = []
  const route = await createRouter({
    names: { addressesOf: async () => [address] },
    chooseProxy: createProxyChoice({ systemProxy: async () => answer }),
    isChosen: () => true,
    async dial({ addresses, port }) {
      tried.push(...addresses)
      if (port === 3128) throw new Error('The proxy is down.')
      return new Socket()
    },
  })('relay.example', 993)
  await route.dial({ host: 'relay.example', port: 993, addresses: route.addresses }, AbortSignal.timeout(60_000)).catch(() => {})
  return tried
}

it('connects directly while the proxy is down, if the system’s settings allow that', async () => {
  expect(await dialled('PROXY 10.0.0.1:3128; DIRECT', '11.0.0.1')).toEqual(['10.0.0.1', '11.0.0.1'])
})

it('does not connect without a proxy that the system’s settings require', async () => {
  expect(await dialled('PROXY 10.0.0.1:3128', '11.0.0.1')).toEqual(['10.0.0.1'])
})

it('refuses a private address when it connects without the proxy', async () => {
  expect(await dialled('PROXY 10.0.0.1:3128; DIRECT', '192.168.1.1')).toEqual(['10.0.0.1'])
})
