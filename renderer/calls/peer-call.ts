/** One call or file transfer in this tab. Nothing is captured, and no address is revealed, before the user accepts. */
import {
  type CallKind,
  calls,
  type EndReason,
  MAX_CANDIDATES_PER_SIGNAL,
  RING_MS,
  type Signal,
} from '../../node-core/contract/api/social/calls.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { createLock } from '../../node-core/util/lock.ts'
import type { Call } from '../client.ts'
import { hasBlockedPort } from './blocked-ports.ts'
import { receiveFile, safeFileName, sendFile, type TransferListener } from './file-transfer.ts'

const CONNECT_MS = 30_000
/** Chromium gives up after 15 seconds without a route, which is sooner than the node reports a stalled request. */
const CANDIDATES_TIMEOUT_MS = 5000
const CANDIDATES_RETRY_MS = 1000
const PATH_RETRY_MS = 500

type Candidate = NonNullable<Signal['ice']>[number]
export type Outcome = EndReason | 'transferred' | 'elsewhere' | 'missed' | 'no-relay' | 'no-device'

export interface CallState {
  readonly id: string
  readonly peer: Did
  readonly kind: CallKind
  readonly outgoing: boolean
  readonly phase: 'ringing' | 'connecting' | 'active' | 'ended'
  readonly outcome?: Outcome
  readonly error?: unknown
  readonly path?: 'direct' | 'relay'
  readonly muted?: boolean
  /** This side's camera, while it is on. */
  readonly camera?: MediaStream | undefined
  readonly cameraFailed?: boolean
  readonly remote?: MediaStream
  readonly remoteMuted?: boolean
  readonly remoteCamera?: boolean
  readonly file?: { readonly name: string; readonly size: number }
  readonly bytes?: number
  readonly received?: Blob | undefined
}

export class PeerCall {
  state: CallState
  readonly #call: Call
  readonly #changed: () => void
  #connection: RTCPeerConnection | undefined
  #channel: RTCDataChannel | undefined
  #microphone: MediaStream | undefined
  #offer: RTCSessionDescriptionInit | undefined
  #file: File | undefined
  /** Whether this tab has sent its offer or answer. */
  #described = false
  /** Signals leave one at a time, so that candidates never overtake the description. */
  readonly #sending = createLock()
  readonly #switching = createLock()
  readonly #localCandidates: Candidate[] = []
  readonly #remoteCandidates: Candidate[] = []
  #timer: ReturnType<typeof setTimeout>

  constructor(call: Call, changed: () => void, start: Pick<CallState, 'id' | 'peer' | 'kind' | 'outgoing'>) {
    this.#call = call
    this.#changed = changed
    this.state = { ...start, phase: 'ringing' }
    this.#timer = setTimeout(() => (start.outgoing ? this.end('unanswered') : this.#close('missed')), RING_MS)
  }

  dial(file?: File): void {
    this.#file = file
    if (file) this.#update({ file: { name: file.name.slice(-255), size: file.size } })
    this.#attempt(async () => {
      const connection = await this.#connect(this.state.kind === 'video')
      if (!connection) return
      // Both directions are negotiated up front, so the camera can be turned on at any time.
      if (!file) for (const kind of ['audio', 'video']) connection.addTransceiver(kind)
      await this.#describe(connection, (sdp) => {
        const { id, peer, kind, file } = this.state
        return this.#call(calls['calls.offer'], { id, peer, kind, sdp, ...(file && { file }) })
      })
    })
  }

  accept(withCamera: boolean): void {
    if (this.state.phase !== 'ringing') return
    this.#connecting()
    this.#attempt(async () => {
      const connection = await this.#connect(withCamera)
      if (!connection || !this.#offer) return
      await this.#setRemote(connection, this.#offer)
      await this.#describe(connection, (sdp) => this.#call(calls['calls.answer'], { id: this.state.id, sdp }))
    })
  }

  receive({ offer, answer, ice, end, accepted, file }: Signal): void {
    const { phase, outgoing } = this.state
    const connection = this.#connection
    if (phase === 'ended') return
    if (offer) this.#offer = offer
    if (file) this.#update({ file: { name: safeFileName(file.name), size: file.size } })
    if (accepted && !this.#described) this.#close('elsewhere')
    if (end) this.#close(phase === 'ringing' && !outgoing ? (end === 'declined' ? 'elsewhere' : 'missed') : end)
    if (answer && connection && phase === 'ringing') {
      this.#connecting()
      this.#attempt(() => this.#setRemote(connection, answer))
    }
    this.#remoteCandidates.push(...(ice ?? []).filter(({ candidate }) => !hasBlockedPort(candidate)))
    this.#addCandidates()
  }

  end(reason: EndReason, outcome: Outcome = reason): void {
    if (this.state.phase === 'ended') return
    this.#close(outcome)
    // The other side also notices the closed connection, or its ringing times out.
    this.#sending(() => this.#call(calls['calls.end'], { id: this.state.id, reason })).catch(() => {})
  }

  setMuted(muted: boolean): void {
    for (const track of this.#microphone?.getTracks() ?? []) track.enabled = !muted
    this.#update({ muted })
    this.#report()
  }

  /** Turning the camera off releases the device, so that its light goes out. */
  setCamera(on: boolean): Promise<void> {
    return this.#switching(async () => {
      stop(this.state.camera)
      const camera = on ? await capture({ video: { facingMode: 'user' } }) : undefined
      if (this.state.phase === 'ended') return stop(camera)
      this.#update({ camera, cameraFailed: on && !camera })
      this.#report()
      await this.#attachTracks().catch(() => this.end('failed'))
    })
  }

  #update(change: Partial<CallState>): void {
    this.state = { ...this.state, ...change }
    this.#changed()
  }

  #attempt(work: () => Promise<void>): void {
    work().catch((error: unknown) => {
      // Another device answered first, and its call must continue.
      if (isVivimError(error, 'conflict')) this.#close('elsewhere')
      else this.end('failed')
      // The node's own signal may have ended the call already, but only the response gives the reason.
      if (this.state.outcome === 'failed' && isVivimError(error)) this.#update({ error })
    })
  }

  #connecting(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.end('failed'), CONNECT_MS)
    this.#update({ phase: 'connecting' })
  }

  /** Returns undefined if the call ended meanwhile. The node refuses the configuration while WebRTC is not allowed. */
  async #connect(withCamera: boolean): Promise<RTCPeerConnection | undefined> {
    const { iceServers, iceTransportPolicy } = await this.#call(calls['calls.ice-servers'], {})
    if (iceTransportPolicy === 'relay' && !iceServers.some(({ credential }) => credential)) this.end('failed', 'no-relay')
    if (this.state.kind !== 'file' && !this.#ended()) {
      this.#microphone = await capture({ audio: true })
      if (!this.#microphone) this.end('failed', 'no-device')
      else if (withCamera && !this.#ended()) await this.setCamera(true)
    }
    if (this.#ended()) return void stop(this.#microphone)
    this.setMuted(this.state.muted === true)
    const connection = new RTCPeerConnection({
      iceServers: iceServers as RTCIceServer[],
      iceTransportPolicy,
      bundlePolicy: 'max-bundle',
    })
    this.#connection = connection
    connection.addEventListener('icecandidate', ({ candidate }) => candidate?.candidate && this.#sendCandidate(candidate))
    connection.addEventListener('connectionstatechange', () => connection.connectionState === 'failed' && this.end('failed'))
    this.#openChannel(connection)
    return connection
  }

  #ended(): boolean {
    return this.state.phase === 'ended'
  }

  /** A transfer sends its file over the channel. A call reports its microphone and camera. */
  #openChannel(connection: RTCPeerConnection): void {
    const channel = connection.createDataChannel('vivim', { negotiated: true, id: 0 })
    this.#channel = channel
    channel.addEventListener('close', () => this.end('ended'))
    channel.addEventListener('open', () => {
      clearTimeout(this.#timer)
      this.#update({ phase: 'active' })
      this.#report()
      void this.#showPath(connection)
    })
    const listener: TransferListener = {
      progress: (bytes) => this.#update({ bytes }),
      failed: () => this.end('failed'),
      done: (received) => {
        this.#update({ received })
        // The receiver leaves closing to the sender, so that its acknowledgement arrives.
        if (received) this.#timer = setTimeout(() => this.end('ended'), CONNECT_MS)
        else this.end('ended', 'transferred')
      },
    }
    if (this.#file) sendFile(channel, this.#file, listener)
    else if (this.state.file) receiveFile(channel, this.state.file.size, listener)
    else
      channel.addEventListener('message', ({ data }) => {
        const flags = typeof data === 'string' ? data.split(' ', 2) : []
        this.#update({ remoteMuted: flags.includes('muted'), remoteCamera: flags.includes('camera') })
      })
  }

  /** The browser caches its statistics, so just after connecting they may not name the route yet. */
  async #showPath(connection: RTCPeerConnection): Promise<void> {
    const path = await pathOf(connection)
    if (path) this.#update({ path })
    else if (!this.#ended()) setTimeout(() => void this.#showPath(connection), PATH_RETRY_MS)
  }

  #report(): void {
    const { kind, muted, camera } = this.state
    if (kind !== 'file' && this.#channel?.readyState === 'open')
      this.#channel.send(`${muted ? 'muted' : 'unmuted'} ${camera ? 'camera' : 'no-camera'}`)
  }

  async #attachTracks(): Promise<void> {
    for (const transceiver of this.#connection?.getTransceivers() ?? []) {
      const source = transceiver.receiver.track.kind === 'audio' ? this.#microphone : this.state.camera
      transceiver.direction = this.state.kind === 'file' ? 'inactive' : 'sendrecv'
      await transceiver.sender.replaceTrack(source?.getTracks()[0] ?? null)
    }
  }

  async #describe(connection: RTCPeerConnection, send: (sdp: string) => Promise<unknown>): Promise<void> {
    await this.#attachTracks()
    const description = this.state.outgoing ? await connection.createOffer() : await connection.createAnswer()
    await this.#sending(async () => {
      await connection.setLocalDescription(description)
      this.#described = true
      if (!this.#ended()) await send(description.sdp ?? '')
    })
  }

  async #setRemote(connection: RTCPeerConnection, description: RTCSessionDescriptionInit): Promise<void> {
    await connection.setRemoteDescription(description)
    if (this.state.kind !== 'file') this.#update({ remote: new MediaStream(connection.getReceivers().map(({ track }) => track)) })
    this.#addCandidates()
  }

  /** An unusable candidate only removes one possible route. */
  #addCandidates(): void {
    if (!this.#connection?.remoteDescription || this.#ended()) return
    for (const candidate of this.#remoteCandidates.splice(0)) this.#connection.addIceCandidate(candidate).catch(() => {})
  }

  /** One signal often carries all of this side's candidates, so a lost one is repeated until the call connects or ends. */
  #sendCandidate({ candidate, sdpMid, sdpMLineIndex, usernameFragment }: Candidate): void {
    this.#localCandidates.push({ candidate, sdpMid, sdpMLineIndex, usernameFragment })
    void this.#sending(async () => {
      const ice = this.#localCandidates.splice(0, MAX_CANDIDATES_PER_SIGNAL)
      if (ice.length === 0 || this.#ended()) return
      const request = new AbortController()
      const timer = setTimeout(() => request.abort(), CANDIDATES_TIMEOUT_MS)
      await this.#call(calls['calls.ice'], { id: this.state.id, ice }, request.signal).catch((error: unknown) => {
        if (isVivimError(error) && !error.retryable) return
        setTimeout(() => {
          if (this.state.phase !== 'active') for (const lost of ice) this.#sendCandidate(lost)
        }, CANDIDATES_RETRY_MS)
      })
      clearTimeout(timer)
    })
  }

  #close(outcome: Outcome): void {
    if (this.#ended()) return
    clearTimeout(this.#timer)
    stop(this.#microphone)
    stop(this.state.camera)
    this.#update({ phase: 'ended', outcome: this.state.received ? 'transferred' : outcome, camera: undefined })
    this.#connection?.close()
  }
}

function stop(stream: MediaStream | undefined): void {
  for (const track of stream?.getTracks() ?? []) track.stop()
}

/** Undefined if the device is missing, in use or not permitted. Insecure pages have no `mediaDevices`. */
const capture = async (constraints: MediaStreamConstraints): Promise<MediaStream | undefined> =>
  await navigator.mediaDevices?.getUserMedia(constraints).catch(() => undefined)

async function pathOf(connection: RTCPeerConnection): Promise<CallState['path']> {
  const stats = new Map<string, Record<string, unknown>>()
  const report = await connection.getStats().catch(() => undefined)
  report?.forEach((entry, id) => void stats.set(id, entry))
  const all = [...stats.values()]
  // Firefox marks the pair itself.
  const pair =
    stats.get(String(all.find(({ type }) => type === 'transport')?.selectedCandidatePairId)) ??
    all.find(({ selected }) => selected)
  if (!pair) return undefined
  return [pair.localCandidateId, pair.remoteCandidateId].some((id) => stats.get(String(id))?.candidateType === 'relay')
    ? 'relay'
    : 'direct'
}
