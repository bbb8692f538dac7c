/**
 * WebRTC connections whose offer and answer the caller carries, for example by mail. Each is sent whole, with its candidates, so
 * one round trip is enough. The data channel is only a pipe: Noise authenticates the peer, as it does over TCP.
 */
import { addAbortListener } from 'node:events'
import { isIP } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger, Upgrader } from '@libp2p/interface'
import { AbstractMultiaddrConnection, type AbstractMultiaddrConnectionInit, type SendResult } from '@libp2p/utils'
import { multiaddr } from '@multiformats/multiaddr'
import { type DataChannel, type IceServer as NativeIceServer, PeerConnection } from 'node-datachannel'
import { VivimError } from '../../contract/errors.ts'
import type { IceServer, SignalledWebRtc } from '../../ports/p2p.ts'
import { permittedDescription } from './webrtc-description.ts'
import { withoutSlowLookups } from './webrtc-waits.ts'

/** A STUN server that does not answer would delay the description by over 20 seconds. */
const GATHERING_MS = 3000
/** From the start until the connection is authenticated. It includes the trips through the mailboxes. */
const CONNECT_MS = 60_000
const MAX_ATTEMPTS = 16
const MESSAGE_BYTES = 64 * 1024
const BUFFERED_BYTES = 1024 * 1024

interface Options {
  readonly upgrader: Upgrader
  readonly log: Logger
  readonly mayDial: (address: string) => boolean
  readonly stopped: AbortSignal
}

class ChannelConnection extends AbstractMultiaddrConnection {
  readonly #channel: DataChannel
  readonly #close: () => void

  constructor(channel: DataChannel, close: () => void, init: AbstractMultiaddrConnectionInit) {
    super({ ...init, maxMessageSize: MESSAGE_BYTES })
    this.#channel = channel
    this.#close = close
    channel.setBufferedAmountLowThreshold(BUFFERED_BYTES / 2)
    channel.onBufferedAmountLow(() => this.safeDispatchEvent('drain'))
  }
  sendData(data: Parameters<AbstractMultiaddrConnection['sendData']>[0]): SendResult {
    this.#channel.sendMessageBinary(Buffer.from(data.subarray()))
    return { sentBytes: data.byteLength, canSendMore: this.#channel.bufferedAmount() < BUFFERED_BYTES }
  }
  async sendClose(): Promise<void> {
    this.#close()
  }
  sendReset(): void {
    this.#close()
  }
  // A data channel cannot be paused. Yamux's windows limit what the other side sends.
  sendPause(): void {}
  sendResume(): void {}
}

/** The native library speaks TURN over UDP only. */
const nativeServers = (servers: readonly IceServer[]): NativeIceServer[] =>
  servers.flatMap(({ urls, username, credential: password }) =>
    urls.flatMap((url): NativeIceServer[] => {
      const [, scheme, hostname, port] = /^(stun|turn):\[?([^\]?]+?)\]?:(\d+)$/.exec(url) ?? []
      if (!hostname) return []
      if (scheme === 'stun') return [{ hostname, port: Number(port) }]
      return username && password ? [{ hostname, port: Number(port), username, password, relayType: 'TurnUdp' }] : []
    }),
  )

export function createSignalledWebRtc({
  upgrader,
  log,
  mayDial,
  stopped,
}: Options): SignalledWebRtc & { isRelayed(address: string): boolean } {
  /** The remote addresses of the connections that go through a TURN server. */
  const relayed = new Set<string>()
  let attempts = 0

  async function start(peer: string, servers: readonly IceServer[], offer?: string) {
    const iceServers = await withoutSlowLookups(nativeServers(servers), ({ hostname }) => hostname)
    stopped.throwIfAborted()
    if (attempts >= MAX_ATTEMPTS) throw new VivimError('too-many-requests')
    const native = new PeerConnection('', { iceServers, disableAutoNegotiation: true })
    const channel = native.createDataChannel('', { negotiated: true, id: 0 })
    const [gathered, opened] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const ended = new AbortController()
    const timer = setTimeout(() => close(), CONNECT_MS).unref()
    const stopListener = addAbortListener(stopped, () => close())
    let connection: ChannelConnection | undefined
    attempts++

    function close(): void {
      if (ended.signal.aborted) return
      ended.abort()
      stopListener[Symbol.dispose]()
      opened.reject(new VivimError('peer-unreachable'))
      relayed.delete(`${connection?.remoteAddr}`)
      connection?.onTransportClosed()
      channel.close()
      native.close()
    }
    /** Data can arrive before the event that says that the channel is open. */
    function open(): ChannelConnection | undefined {
      const pair = connection || ended.signal.aborted ? null : native.getSelectedCandidatePair()
      if (!pair) return connection
      const { address, port } = pair.remote
      const remoteAddr = multiaddr(`/ip${isIP(address)}/${address}/udp/${port}/webrtc/p2p/${peer}`)
      if ([pair.local.type, pair.remote.type].includes('relay')) relayed.add(`${remoteAddr}`)
      connection = new ChannelConnection(channel, close, { remoteAddr, log, direction: offer ? 'inbound' : 'outbound' })
      opened.resolve()
      return connection
    }
    /** An exception in a native callback would end the process. */
    const guarded =
      <Input extends unknown[]>(handle: (...input: Input) => unknown) =>
      (...input: Input): void => {
        try {
          handle(...input)
        } catch {
          close()
        }
      }
    native.onGatheringStateChange((state) => state === 'complete' && gathered.resolve())
    native.onStateChange(guarded((state) => ['failed', 'disconnected', 'closed'].includes(state) && close()))
    channel.onOpen(guarded(open))
    channel.onClosed(guarded(close))
    channel.onMessage(guarded((data) => typeof data !== 'string' && open()?.onData(new Uint8Array(data as ArrayBuffer))))

    const connected = opened.promise
      .then(async () => {
        if (connection && offer) await upgrader.upgradeInbound(connection, { signal: ended.signal })
        else if (connection) await upgrader.upgradeOutbound(connection, { signal: ended.signal })
        return true
      })
      .catch(() => {
        close()
        return false
      })
      .finally(() => {
        clearTimeout(timer)
        attempts--
      })
    const setRemote = guarded((sdp: string, type: 'offer' | 'answer') => {
      if (!ended.signal.aborted) native.setRemoteDescription(permittedDescription(sdp, mayDial), type)
    })

    if (offer) setRemote(offer, 'offer')
    if (!ended.signal.aborted) guarded(() => native.setLocalDescription(offer ? 'answer' : 'offer'))()
    await Promise.race([gathered.promise, connected, delay(GATHERING_MS, undefined, { ref: false })])
    const sdp = ended.signal.aborted ? undefined : native.localDescription()?.sdp
    if (!sdp) {
      close()
      throw new VivimError('peer-unreachable')
    }
    return { sdp, connected, accept: (answer: string) => setRemote(answer, 'answer') }
  }

  return {
    offer: (peer, servers) => start(peer, servers),
    answer: async (peer, servers, offer) => (await start(peer, servers, offer)).sdp,
    isRelayed: (address) => relayed.has(address),
  }
}
