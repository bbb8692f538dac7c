/** Client for a node opened in this process. */
import type { Api } from '../../contract/api/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Download, Encoded, type Method, type UploadBody } from '../../contract/method.ts'
import type { Caller, Dispatch } from '../../dispatch/dispatch.ts'
import { type NodeClient, parseOutput } from './client.ts'
import { loadMethod } from './methods.ts'

/** The part of a node that the client uses. */
export interface InProcessNode {
  readonly dispatch: Dispatch
  close(): Promise<void>
}

const never = new AbortController().signal

/** Creates a client that closes the node on disposal. `account` selects one of several hosted accounts. */
export function inProcessClient(node: InProcessNode, account: Did | undefined): NodeClient {
  const ask = async (name: keyof Api, input: object, signal: AbortSignal = never, body?: UploadBody) => {
    const caller = await callerOf(node.dispatch, name, account)
    // As over a socket, a field that is `undefined` does not arrive.
    return await node.dispatch.call(name, JSON.parse(JSON.stringify(input)), caller, { signal, ...(body ? { body } : {}) })
  }
  const plain = (answer: unknown): unknown =>
    answer instanceof Encoded ? JSON.parse(Buffer.from(answer.json).toString()) : answer
  return {
    remote: false,
    call: async (name, input, signal) => parseOutput(name, plain(await ask(name, input, signal))),
    upload: async (name, input, bytes, signal) =>
      parseOutput(name, plain(await ask(name, input, signal, { bytes, size: undefined, mediaType: undefined }))),
    async download(name, input, signal = never) {
      // Safe casts: `createDispatch` ensures that download methods return a Download and event methods return events.
      const download = (await ask(name, input, signal)) as Download
      return { size: download.size, bytes: download.open(undefined, signal) }
    },
    async *events(name, input, signal) {
      for await (const event of (await ask(name, input, signal)) as AsyncIterable<unknown>) yield parseOutput(name, event)
    },
    [Symbol.asyncDispose]: () => node.close(),
  }
}

/** Selects the account as the socket transport does: the named one, otherwise the default. */
async function callerOf(dispatch: Dispatch, name: keyof Api, account: Did | undefined): Promise<Caller> {
  const method: Method = await loadMethod(name)
  if (method.scope === 'node') return { kind: 'local' }
  const answer = await parseOutput(
    'accounts.list',
    await dispatch.call('accounts.list', {}, { kind: 'local' }, { signal: never }),
  )
  if (account === undefined && answer.default) return { kind: 'local', account: answer.default }
  const dids = answer.items.map(({ did }) => did)
  if (account === undefined && dids.length > 1)
    throw new VivimError('bad-request', 'There are several accounts here; name one with --account DID.')
  const found = account === undefined ? dids[0] : dids.find((did) => did === account)
  if (account !== undefined && !found) throw new VivimError('not-found', 'This node hosts no such account.')
  return found ? { kind: 'local', account: found } : { kind: 'local' }
}
