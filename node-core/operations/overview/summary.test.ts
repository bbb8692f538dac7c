import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { overview } from '../../contract/api/overview.ts'
import { type NodeFacts, summarize } from './summary.ts'

const url = 'https://ada.example'
const answers = { url, health: 'answers' } as const
const off: NodeFacts = {
  localUrl: 'http://127.0.0.1:4747',
  lanUrl: undefined,
  hasNetwork: true,
  username: 'ada',
  web: undefined,
  profile: undefined,
  devices: undefined,
  home: undefined,
  peer: {
    mode: 'off',
    state: 'off',
    reachability: 'none',
    relays: [],
    addresses: [],
    peerUrl: null,
    ipfs: false,
    torOnly: false,
  },
  mail: { state: 'off', relays: [] },
}
const peer = (more = {}) => ({
  peer: { ...off.peer, mode: 'internet', state: 'running', reachability: 'lan', addresses: ['/ip4/10.0.0.2/tcp/1'], ...more },
})
const relay = (state: string, mailbox = false) => ({ relays: [{ address: '/dns/relay.example', state, mailbox }] })
const mail = (state: string) => ({ mail: { state, relays: [] } })
const loopback = { url: 'http://127.0.0.1:4747', health: 'answers' }

it.each([
  ['nothing is on', {}, 'local'],
  ['the node is not running', { localUrl: null, web: answers, ...mail('ready') }, 'stopped'],
  [
    'its only addresses are on loopback',
    { web: loopback, ...peer({ mode: 'manual', addresses: ['/ip4/127.0.0.1/tcp/1'] }) },
    'local',
  ],
  ['the computer has no network', { hasNetwork: false, web: answers, ...peer(), ...mail('failed') }, 'offline'],
  ['only mail works', { ...peer(), ...mail('ready') }, 'mail'],
  ['the mailboxes fail', { ...peer(), ...mail('failed') }, 'mail-down'],
  ['the web address answers', { web: answers, ...mail('ready') }, 'web'],
  ['the web address was never tried', { web: { url, health: 'unchecked' } }, 'unchecked'],
  ['the web address is down', { web: { url, health: 'down' } }, 'address-down'],
  ['a tunnel is only for the user’s devices', { devices: answers }, 'devices'],
  ['a tunnel for the user’s devices is down', { devices: { url, health: 'down' } }, 'local'],
  ['there is no profile', { username: undefined, web: answers }, 'no-profile'],
  ['the peer has a public address', peer({ reachability: 'public' }), 'direct'],
  ['the peer has no public address', peer(), 'lan'],
  ['a relay is connected', peer({ reachability: 'relay', ...relay('connected') }), 'relay'],
  ['a relay is down and its address is left over', peer({ reachability: 'relay', ...relay('unreachable') }), 'relay-down'],
  ['a relay is down and mail works', { ...peer(relay('unreachable')), ...mail('ready') }, 'mail'],
  ['a relay refuses the node', peer(relay('refused')), 'relay-refused'],
  ['a home server is connected', { home: { name: 'NAS', isConnected: true } }, 'home'],
  ['a home server is not connected', { home: { name: 'NAS', isConnected: false } }, 'home-away'],
])('when %s, has the matching headline', (_, facts, headline) => {
  expect(summarize({ ...off, ...facts }).headline).toBe(headline)
})

it('counts a relay that stores messages as a mailbox', () => {
  expect(summarize({ ...off, ...peer(relay('connected', true)) }).rows.mail).toMatchObject({ state: 'relay', tone: 'good' })
})

it('gives the Fediverse address only while the profile is published', () => {
  const addressWith = (facts: object) => summarize({ ...off, web: answers, ...facts }).rows.fediverse.address
  expect([addressWith({}), addressWith({ profile: answers })]).toEqual([null, '@ada@ada.example'])
})

const oneOf = fc.constantFrom
const address = fc.option(
  fc.record({ url: oneOf(url, loopback.url), health: oneOf('answers', 'down', 'connecting', 'unchecked') }),
  {
    nil: undefined,
    freq: 2,
  },
)
const anyFacts = fc.record({
  hasNetwork: fc.boolean(),
  web: address,
  profile: address,
  devices: address,
  home: oneOf(undefined, undefined, { name: 'NAS', isConnected: true }),
  mail: oneOf('off', 'paused', 'unused', 'connecting', 'ready', 'failed').map((state) => mail(state).mail),
  peer: fc
    .record({
      mode: oneOf('off', 'lan', 'internet', 'manual'),
      state: oneOf('starting', 'running', 'running', 'failed'),
      reachability: oneOf('none', 'lan', 'relay', 'public'),
      ipfs: fc.boolean(),
      relays: oneOf([], ...['connecting', 'connected', 'unreachable', 'refused'].map((state) => relay(state).relays)),
    })
    .map((more) => peer(more).peer),
})

it('says that friends reach the user if and only if a row shows a route that works', async () => {
  await fc.assert(
    fc.property(anyFacts, (facts) => {
      const { tone, rows } = overview['overview.get'].output.parse(summarize({ ...off, ...facts }))
      expect(tone === 'good').toBe([rows.server, rows.peer, rows.mail].some((row) => row.tone === 'good'))
    }),
    { numRuns: 500 },
  )
})
