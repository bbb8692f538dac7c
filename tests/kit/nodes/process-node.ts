/** A user with a profile on a machine's node, of any version. The local socket is reachable from outside a network namespace. */

import { once } from 'node:events'
import { request } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { expect } from 'vitest'
import type { InputOf, Named, NodeClient, OutputOf } from '../../../node-core/bin/client/client.ts'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import type { Settings } from '../../../node-core/config/config.ts'
import { type Api, api } from '../../../node-core/contract/api/index.ts'
import { toRequest } from '../../../node-core/contract/http/request.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { freePort } from '../../../resources/cluster/service.ts'
import type { Machine } from './machine.ts'
import { socketOf } from './socket-path.ts'

const LOOPBACK_PEERS = '--allow-loopback-peers'

export type ProcessNode = Awaited<ReturnType<typeof userOn>>

/** Starts the machine's node and gives it a profile. Disposing of it disposes of the machine, and reports a crash. */
export async function userOn(
  machine: Machine,
  handle: string,
  flags: readonly string[] = [LOOPBACK_PEERS],
  settings?: Partial<Settings>,
) {
  async function send<Name extends keyof Api>(name: Name, input: InputOf<Name>, bytes?: Uint8Array): Promise<Buffer> {
    const { verb, target, body } = toRequest(api[name], input)
    const type = bytes ? 'application/octet-stream' : body && 'application/json'
    const headers = { host: 'localhost', ...(type ? { 'content-type': type } : {}) }
    const sent = request({ socketPath: socketOf(machine), method: verb, path: target, headers, agent: false })
    const [response] = await once(sent.end(bytes ?? body), 'response')
    const content = await buffer(response)
    if (response.statusCode < 300) return content
    throw Object.assign(new Error(`${handle}: ${name}: ${content}`), { code: JSON.parse(content.toString()).code })
  }
  // An older node lacks newer fields, so its responses are not validated.
  const call: NodeClient['call'] = machine.current
    ? socketClient(socketOf(machine), undefined).call
    : async (name, input) => JSON.parse((await send(name, input)).toString())

  if (settings) await changeSettings(machine.data, settings)
  // While the node is stopped, an outgoing connection could take a port that the system had chosen for it.
  const needsPort = flags.includes(LOOPBACK_PEERS) && !flags.includes('--port')
  let serving = await machine.serve(needsPort ? [...flags, '--port', String(await freePort())] : flags)
  const { origin, host, port } = new URL(serving.origin)
  const did = (await call('profile.set', { handle })).id as Did
  return {
    machine,
    did,
    origin,
    host,
    peerId: (await call('network.status', {})).peerId,
    call,
    upload: async <Name extends Named<'upload'>>(name: Name, input: InputOf<Name>, bytes: Uint8Array): Promise<OutputOf<Name>> =>
      JSON.parse((await send(name, input, bytes)).toString()),
    download: <Name extends Named<'download'>>(name: Name, input: InputOf<Name>): Promise<Buffer> => send(name, input),
    invite: async (): Promise<string> => (await call('delivery.invite', {})).link,
    peer: async (id: string) => (await call('network.peers', {})).items.find((peer) => peer.id === id),
    output: (): string => serving.output(),
    pid: (): number => serving.child.pid ?? 0,
    stop: () => serving.stop(),
    kill: () => serving.kill(),
    /** Starts the stopped node again. It keeps its HTTP port if peers reach it there. */
    async start(): Promise<void> {
      serving = await machine.serve(flags.includes(LOOPBACK_PEERS) ? [...flags, '--port', port] : flags)
    },
    async [Symbol.asyncDispose]() {
      await machine[Symbol.asyncDispose]()
      const { exitCode, signalCode } = serving.child
      if (exitCode !== 0) expect.soft(exitCode ?? signalCode, `${handle} crashed:\n${serving.output()}`).toBe(0)
    },
  }
}
