/** One side of `idle-contacts`: nodes on simulated time, which reach the nodes of another process through its IPC channel. */

import type { EventEmitter } from 'node:events'
import { rmSync } from 'node:fs'
import { errorOf, toProblem, VivimError } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { PICKUP_PATH } from '../../../node-core/network/pickup/wire.ts'
import { timers } from '../../kit/clock.ts'
import { throughProxy } from '../../kit/nodes/hosted-friends.ts'
import { Machine, type Surroundings } from '../../network/simulator/machine.ts'
import { newFolder } from '../../network/simulator/world.ts'
import { idleHosts } from './idle-hosts.ts'

type Channel = Pick<EventEmitter, 'on'> & { send?(message: object): unknown }
type Bytes = Uint8Array | undefined
/** The calls that one benchmark process can make to the other. */
interface Calls {
  /** Starts a node, and returns its account and invite link. */
  add(handle: string, place?: { url?: string; hostsPort?: number }): Promise<{ did: Did; link: string }>
  /** Returns the port of the server that holds polls. */
  startHosts(): Promise<number>
  passOnHosts(milliseconds: number): Promise<number>
  follow(account: Did, who: string): Promise<unknown>
  stop(account: Did): Promise<void>
  receive(account: Did, envelope: Uint8Array): Promise<Bytes>
  card(account: Did): Promise<Bytes>
  /** Moves the time on, runs the timers that are due, and waits until the nodes are idle. */
  wait(milliseconds: number): Promise<void>
}
type Packet = { id: number; now: number; name?: keyof Calls; input?: unknown[]; output?: unknown; code?: string }

export function joinNetwork(channel: Channel, hasMailboxes: boolean) {
  const folder = newFolder()
  const time = timers()
  const machines = new Map<Did, Machine>()
  /** The other process's nodes that are off. */
  const offline = new Set<Did>()
  const pending = new Map<number, (reply: Packet) => void>()
  let [now, timersAt, lastId] = [Date.now(), Date.now(), 0]

  async function remote<Name extends keyof Calls>(name: Name, ...input: Parameters<Calls[Name]>) {
    const id = ++lastId
    channel.send?.({ id, now, name, input })
    const { output, code } = await new Promise<Packet>((resolve) => pending.set(id, resolve))
    pending.delete(id)
    if (code) throw errorOf({ code, text: '' })
    return output as Awaited<ReturnType<Calls[Name]>>
  }
  const connect: Surroundings['connect'] = (_, { delivery }) => {
    delivery.setMode('lan')
    // Envelopes take the IPC channel, as in the figure that this one is compared with.
    const { request } = delivery.http
    delivery.http.request = (url, options) =>
      url.endsWith(PICKUP_PATH) ? request(url, options) : Promise.reject(new VivimError('peer-unreachable'))
    delivery.addTransport({
      name: 'direct',
      reaches: () => true,
      send: ({ account }, envelope) =>
        offline.has(account) ? Promise.reject(new VivimError('peer-unreachable')) : remote('receive', account, envelope),
    })
    delivery.addTransport({ name: 'mailbox', mailbox: true, reaches: () => hasMailboxes, send: async () => undefined })
    delivery.extend({ resolve: async (did) => (offline.has(did) ? undefined : await remote('card', did)) })
  }
  function machineOf(account: Did): Machine {
    const machine = machines.get(account)
    if (!machine?.node) throw new VivimError('peer-unreachable')
    return machine
  }
  let hosts: Awaited<ReturnType<typeof idleHosts>> | undefined
  const local: Calls = {
    async startHosts() {
      hosts = await idleHosts()
      return hosts.port
    },
    passOnHosts: async (milliseconds) => (await hosts?.pass(milliseconds)) ?? 0,
    async add(handle, { url, hostsPort } = {}) {
      const outbound = hostsPort ? throughProxy(hostsPort) : {}
      const machine = new Machine(handle, { folder, now: () => now, after: time.after, connect, outbound })
      await machine.start()
      if (url) machine.node?.delivery.setPublicUrl(url)
      machines.set(machine.did, machine)
      await machine.call('profile.set', { handle })
      return { did: machine.did, link: (await machine.call('delivery.invite', {})).link }
    },
    follow: (account, who) => machineOf(account).call('people.follow', { who }),
    stop: (account) => machineOf(account).stop(),
    receive: async (account, envelope) => await machineOf(account).node?.delivery.receive(envelope),
    card: async (account) => (await machines.get(account)?.node?.delivery.card(account))?.bytes,
    async wait(milliseconds) {
      now += milliseconds
      time.advance(now - timersAt)
      timersAt = now
      for (const { node } of machines.values()) await node?.idle()
    },
  }
  channel.on('message', async (packet: Packet) => {
    const { id, name, input = [] } = packet
    now = Math.max(now, packet.now)
    if (!name) return pending.get(id)?.(packet)
    try {
      channel.send?.({ id, now, output: await Reflect.apply(local[name], undefined, input) })
    } catch (error) {
      channel.send?.({ id, now, code: toProblem(error).code })
    }
  })

  return {
    local,
    remote,
    offline,
    machineOf,
    untilNext: time.untilNext,
    async [Symbol.asyncDispose](): Promise<void> {
      for (const machine of machines.values()) await machine.stop()
      rmSync(folder, { recursive: true })
    },
  }
}
