/** A node of any version in its own process. Responses are not validated, because an older node lacks newer fields. */
import { once } from 'node:events'
import { request } from 'node:http'
import { buffer } from 'node:stream/consumers'
import type { InputOf, Named, NodeClient, OutputOf } from '../../../node-core/bin/client/client.ts'
import { type Api, api } from '../../../node-core/contract/api/index.ts'
import { toRequest } from '../../../node-core/contract/http/request.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Machine } from './machine.ts'
import { socketOf } from './socket-path.ts'

export type ProcessNode = Awaited<ReturnType<typeof processNode>>

/** Starts the machine's node and gives it a profile. Disposing of the node disposes of the machine. */
export async function processNode(machine: Machine, handle: string, flags: readonly string[] = ['--allow-loopback-peers']) {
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
  const call: NodeClient['call'] = async (name, input) => JSON.parse((await send(name, input)).toString())

  let serving = await machine.serve(flags)
  const { origin, port } = new URL(serving.origin)
  const did = (await call('profile.set', { handle })).id as Did
  return {
    machine,
    did,
    origin,
    call,
    upload: async <Name extends Named<'upload'>>(name: Name, input: InputOf<Name>, bytes: Uint8Array): Promise<OutputOf<Name>> =>
      JSON.parse((await send(name, input, bytes)).toString()),
    download: <Name extends Named<'download'>>(name: Name, input: InputOf<Name>): Promise<Buffer> => send(name, input),
    invite: async (): Promise<string> => (await call('delivery.invite', {})).link,
    output: (): string => serving.output(),
    pid: (): number => serving.child.pid ?? 0,
    stop: (): Promise<unknown> => serving.stop(),
    /** Starts the stopped node again, on the same port. */
    async start(): Promise<void> {
      serving = await machine.serve([...flags, '--port', port])
    },
    [Symbol.asyncDispose]: async (): Promise<void> => await machine[Symbol.asyncDispose](),
  }
}
