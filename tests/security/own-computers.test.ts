/** Which of an account's devices may pass on calls and publish addresses. Connections and routes are recorded, and nothing is dialled. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { freshKeys } from '../../node-core/account/identity/index.ts'
import { createNodeLinks } from '../../node-core/account/sync/node-links.ts'
import { systemRandom } from '../../node-core/adapters/clock.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { signFor } from '../../node-core/crypto/signing.ts'
import { createHomeAddresses, homeAddresses } from '../../node-core/network/computers/addresses.ts'
import { createViaHome } from '../../node-core/social/calls/via-home.ts'
import { soon } from '../kit/mail/nodes.ts'
import { signUp } from '../kit/nodes/hosting.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let laptop: SocialNode
let home: Did
const { device: phone, encryption } = freshKeys(systemRandom)
beforeAll(async () => {
  laptop = await socialNode({ handle: 'ada' })
  await using server = await socialNode({ prepare: pairedWith(laptop, { name: 'server', kind: 'server' }) })
  home = server.context.accountOf(server.did).device
  await server.call('delivery.set-home', {})
  await server.node.idle()
  const keys = { device: phone, encryption: Buffer.from(encryption).toString('base64url') }
  await laptop.call('devices.grant', { ...keys, name: 'Phone', kind: 'phone', capabilities: ['read', 'write', 'share'] })
})
afterAll(() => laptop.close())

const id = 'a'.repeat(26)
const step = { end: { id, reason: 'ended' } } as const
const signal = { id, peer: phone, kind: 'audio' } as const

/** The laptop's end of calls, with connections to the home node and to a phone. */
function connect() {
  const nodeLinks = createNodeLinks({ didOf: () => laptop.did, onlySyncs: () => false, onHello() {} })
  const ends = { onStep: vi.fn(async () => {}), onSignal: vi.fn(async () => {}) }
  function open(device: Did) {
    const got: unknown[] = []
    const send = (frame: object) => void ('body' in frame && got.push(frame.body))
    const link = nodeLinks.outgoing.open({ account: 1, device, signal: new AbortController().signal, number: () => 0, send })
    link.receive({ hello: { onlySyncs: false } })
    return { got, say: (body: object) => link.receive({ body }) }
  }
  const calls = createViaHome(laptop.context, { delivery: laptop.delivery, nodeLinks }, ends)
  return { ...ends, calls, homeLink: open(home), phoneLink: open(phone) }
}

it('takes a step of a call only for one of the account’s computers', async () => {
  const { homeLink, phoneLink, onStep } = connect()
  for (const link of [phoneLink, homeLink]) link.say({ request: 1, step })
  await soon(() => [...phoneLink.got, ...homeLink.got]).toHaveLength(2)
  expect(phoneLink.got).toMatchObject([{ error: { code: 'forbidden' } }])
  expect(onStep).toHaveBeenCalledOnce()
})

it('takes a friend’s signal only from the home node', async () => {
  const { homeLink, phoneLink, onSignal } = connect()
  for (const link of [phoneLink, homeLink]) link.say({ signal })
  await soon(() => onSignal).toHaveBeenCalledWith(laptop.did, signal, home)
  expect(onSignal).toHaveBeenCalledOnce()
})

it('takes a reply only from the connection that it asked', async () => {
  const { homeLink, phoneLink, calls } = connect()
  const asked = calls.ask(laptop.did, home, step)
  phoneLink.say({ reply: 1 })
  homeLink.say({ reply: 1, error: { code: 'conflict' } })
  await expect(asked).rejects.toMatchObject({ code: 'conflict' })
})

it('passes a friend’s signal on only to computers', async () => {
  const { homeLink, phoneLink, calls } = connect()
  await calls.passOn(laptop.did, signal)
  expect([homeLink.got, phoneLink.got]).toEqual([[{ signal }], []])
})

const url = 'https://127.0.0.1:1'

/** Writes a new node's addresses into the account, and returns the route that the laptop takes from them. */
async function routeFrom({ account = laptop.did, isComputer = true, isSigned = true }) {
  const { device: instance, deviceKey } = freshKeys(systemRandom)
  const json = JSON.stringify({ links: null, profile: null, web: [url], peer: null })
  const signature = signFor('home-addresses', Buffer.from(json), isSigned ? deviceKey : freshKeys(systemRandom).deviceKey)
  await laptop.context.records(account).update((batch) => batch.put(homeAddresses, instance, { json, signature }))
  const computer = { device: home, name: 'server', key: encryption, instance, events: {} }
  const routes: { instance: Did }[] = []
  const reviewed = new Set<Did>()
  const addresses = createHomeAddresses(laptop.context, {
    delivery: {
      ...laptop.delivery,
      otherComputers: async () => (isComputer ? [computer] : []),
      // Publishing starts with this, after the routes are set.
      async otherNodes(did) {
        reviewed.add(did)
        return []
      },
    },
    tunnel: { status: () => expect.unreachable() },
    host: { id: '', settled: async () => undefined },
    setRoutes: async (_, given) => void routes.push(...given),
  })
  onTestFinished(() => addresses.stop?.())
  await addresses.start?.({ acceptPeer() {}, acceptTunnel() {}, acceptBrowser() {} })
  await soon(() => reviewed.has(account)).toBe(true)
  return routes.find((one) => one.instance === instance)
}

it('dials the address that one of its computers has signed', async () => {
  expect(await routeFrom({})).toMatchObject({ url, web: [url] })
})

it('ignores addresses that another device has written for a computer', async () => {
  expect(await routeFrom({ isSigned: false })).toMatchObject({ url: undefined, web: [] })
})

it('starts no sync with a node that is not one of its computers', async () => {
  expect(await routeFrom({ isComputer: false })).toMatchObject({ url: undefined })
})

it('dials no address from a hosted user’s records', async () => {
  const { did } = await signUp(laptop.url, (await laptop.call('hosting.create-invite', {})).code)
  expect(await routeFrom({ account: did })).toBeUndefined()
})
