/** People with a node and a Chromium that has a fake camera and microphone. All traffic stays inside a test network. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Browser, Page } from 'playwright-core'
import { expect } from 'vitest'
import type { NodeClient } from '../../../node-core/bin/client/client.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { addresses, type Network, newNetwork, type Place } from '../network/network.ts'
import { findProgram } from '../programs.ts'
import { launchChromiumAt } from './chromium.ts'

export const fakeDevices = ['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream']
export const longPoll = { timeout: 60_000 }

/** Chromium offers host candidates only for the interface of the default route. This route leads no further than the cable. */
export function newCallNetwork(): Network {
  const network = newNetwork()
  for (const place of ['node', 'phone'] as const) {
    const [program = '', ...args] = network.at(place, ['ip', 'route', 'add', 'default', 'dev', 'home'])
    execFileSync(program, args)
  }
  return network
}

export const launchWithDevices = (network: Network, place: Place, folder: string, more: string[] = []): Promise<Browser> =>
  launchChromiumAt(folder, (line) => [...network.at(place, line), ...fakeDevices, ...more])

/** Runs coturn on the network's first machine until it is disposed of. */
export async function startCoturn(network: Network, secret: string): Promise<AsyncDisposable & { url: string }> {
  const [program = '', ...args] = network.at('node', [
    ...[findProgram('turnserver') ?? 'turnserver', '-n', '--no-cli', '--no-tls', '--no-dtls', '--log-file=stdout', '--pidfile='],
    ...['--db=:memory:', '--realm=vivim.test', '--use-auth-secret', `--static-auth-secret=${secret}`],
    ...[`--listening-ip=${addresses.node}`, `--relay-ip=${addresses.node}`],
  ])
  const child = spawn(program, args, { stdio: 'ignore' })
  const exited = once(child, 'exit')
  await once(child, 'spawn')
  return {
    url: `turn:${addresses.node}:3478`,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await exited
    },
  }
}

/** Creates the profiles Ada and Bo, and a circle named Friends with both. Returns their DIDs. */
export async function befriend(ada: NodeClient['call'], bo: NodeClient['call']): Promise<[ada: Did, bo: Did]> {
  await ada('profile.set', { handle: 'ada', name: 'Ada' })
  await bo('profile.set', { handle: 'bo', name: 'Bo' })
  for (const call of [ada, bo])
    await expect.poll(async () => (await call('delivery.invite', {})).reach, longPoll).not.toBe('none')
  const { id: circle } = await ada('circles.create', { name: 'Friends' })
  await ada('circles.invite', { circle, who: (await bo('delivery.invite', {})).link })
  await expect.poll(async () => (await bo('circles.list', {})).items, longPoll).toHaveLength(1)
  await bo('circles.accept', { circle })
  await expect.poll(async () => (await bo('circles.list', {})).items[0]?.confirmed, longPoll).toBe(true)
  return [(await ada('account.get', {})).did, (await bo('account.get', {})).did]
}

/** Records the page's peer connections and their signals for `statsOf` and `callLogOf`. Pass it to `addInitScript`. */
export function recordConnections(): void {
  const connections: RTCPeerConnection[] = []
  const callLog: string[] = []
  const log = (...parts: unknown[]) => callLog.push([new Date().toISOString(), ...parts].join(' '))
  class Recording extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration)
      connections.push(this)
      log(
        'servers',
        configuration?.iceServers?.flatMap(({ urls }) => urls),
      )
      this.addEventListener('icecandidate', ({ candidate }) => log('local', candidate?.candidate))
      this.addEventListener('icecandidateerror', ({ url, errorCode, errorText }) => log(url, errorCode, errorText))
      for (const change of ['signalingstatechange', 'iceconnectionstatechange', 'connectionstatechange'])
        this.addEventListener(change, () => log('states', this.signalingState, this.iceConnectionState, this.connectionState))
    }
    override addIceCandidate(remote?: RTCIceCandidateInit | null) {
      log('remote', remote?.candidate)
      return super.addIceCandidate(remote)
    }
    override close() {
      log('close')
      super.close()
    }
  }
  new PerformanceObserver((requests) => {
    for (const { name, responseStatus, duration } of requests.getEntries() as PerformanceResourceTiming[])
      if (name.includes('/p2p/')) log(name, responseStatus, `${Math.round(duration)} ms`)
  }).observe({ type: 'resource' })
  Object.assign(globalThis, { connections, callLog, RTCPeerConnection: Recording })
}

/** Servers, candidates, states and requests in order, which explain a call that failed. */
export const callLogOf = (page: Page): Promise<string> => page.evaluate(() => Reflect.get(globalThis, 'callLog').join('\n'))

/** The statistics of the newest connection. */
export const statsOf = (page: Page) =>
  page.evaluate(async () => {
    const connection: RTCPeerConnection = Reflect.get(globalThis, 'connections').at(-1)
    const all: Record<string, unknown>[] = []
    ;(await connection.getStats()).forEach((entry) => void all.push(entry))
    const inbound = (kind: string) => all.find((entry) => entry.type === 'inbound-rtp' && entry.kind === kind)
    return {
      frames: Number(inbound('video')?.framesDecoded ?? 0),
      sound: Number(inbound('audio')?.totalAudioEnergy ?? 0),
      candidates: [...new Set(all.flatMap(({ type, candidateType }) => (type === 'local-candidate' ? [candidateType] : [])))],
      sending: connection
        .getSenders()
        .flatMap(({ track }) => (track?.enabled && track.readyState === 'live' ? [track.kind] : [])),
    }
  })

/** Waits until the page decodes the other person's picture, shows it, and plays their sound. */
export async function seesAndHears(page: Page): Promise<void> {
  const picture = page.getByLabel('The other person’s camera')
  await expect.poll(() => picture.evaluate((video: HTMLVideoElement) => video.videoWidth), longPoll).toBeGreaterThan(0)
  await expect.poll(async () => (await statsOf(page)).frames, longPoll).toBeGreaterThan(3)
  await expect.poll(async () => (await statsOf(page)).sound, longPoll).toBeGreaterThan(0)
}
