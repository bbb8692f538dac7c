import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { calls } from '../../node-core/contract/api/social/calls.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { PeerCall } from './peer-call.ts'

/** Chromium gives up on a connection after this long without a working route. */
const BROWSER_LIMIT_MS = 15_000

beforeEach(() => void vi.useFakeTimers())
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Places a call whose connection finds two candidates. `respond` is the node's response to each signal with candidates. */
async function dial(respond) {
  const channel = new EventTarget()
  const stats = new Map()
  class Connection extends EventTarget {
    createDataChannel = () => channel
    createOffer = async () => ({ type: 'offer', sdp: 'v=0' })
    getTransceivers = () => []
    getStats = async () => stats
    addTransceiver() {}
    close() {}
    async setLocalDescription() {
      for (const candidate of ['host', 'relay'])
        this.dispatchEvent(Object.assign(new Event('icecandidate'), { candidate: { candidate } }))
    }
  }
  vi.stubGlobal('RTCPeerConnection', Connection)
  vi.stubGlobal('navigator', { mediaDevices: { getUserMedia: async () => ({ getTracks: () => [] }) } })
  const arrived = []
  async function request(method, input, signal) {
    if (method === calls['calls.ice-servers']) return { iceServers: [], iceTransportPolicy: 'all' }
    if (method === calls['calls.end']) arrived.push('end')
    if (method === calls['calls.ice']) {
      await respond(signal)
      arrived.push(...input.ice.map(({ candidate }) => candidate))
    }
    return {}
  }
  const call = new PeerCall(request, () => {}, { id: 'call', peer: 'did:key:bo', kind: 'audio', outgoing: true })
  call.dial()
  await vi.advanceTimersByTimeAsync(0)
  return { call, channel, arrived, stats }
}

const fails = (code) => () => Promise.reject(new VivimError(code))
const stalls = (signal) => new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)))

it.each([
  ['does not reach this node', fails('unavailable')],
  ['does not reach the other node', fails('peer-unreachable')],
  ['gets no response', stalls],
])('sends candidates again before the browser gives up, if their signal %s', async (_, first) => {
  const { arrived } = await dial(vi.fn().mockImplementationOnce(first))
  expect(arrived).toEqual([])
  await vi.advanceTimersByTimeAsync(BROWSER_LIMIT_MS / 2)
  expect(arrived).toEqual(['host', 'relay'])
})

it('does not repeat candidates that the node refused', async () => {
  const respond = vi.fn(fails('bad-request'))
  await dial(respond)
  await vi.advanceTimersByTimeAsync(BROWSER_LIMIT_MS)
  expect(respond).toHaveBeenCalledOnce()
})

it('stops repeating candidates when the call connects', async () => {
  const respond = vi.fn(fails('peer-unreachable'))
  const { channel } = await dial(respond)
  channel.dispatchEvent(new Event('open'))
  await vi.advanceTimersByTimeAsync(BROWSER_LIMIT_MS)
  expect(respond).toHaveBeenCalledOnce()
})

it('shows the route when the browser names it only after the call has connected', async () => {
  const { call, channel, stats } = await dial(async () => {})
  channel.dispatchEvent(new Event('open'))
  await vi.advanceTimersByTimeAsync(0)
  expect(call.state.path).toBeUndefined()
  stats.set('transport', { type: 'transport', selectedCandidatePairId: 'pair' }).set('pair', {})
  await vi.advanceTimersByTimeAsync(1000)
  expect(call.state.path).toBe('direct')
})

it('hangs up at once between two attempts, and sends no candidates afterwards', async () => {
  const { call, arrived } = await dial(vi.fn().mockImplementationOnce(fails('unavailable')))
  call.end('ended')
  await vi.advanceTimersByTimeAsync(0)
  expect(arrived).toEqual(['end'])
  await vi.advanceTimersByTimeAsync(BROWSER_LIMIT_MS)
  expect(arrived).toEqual(['end'])
})
