/** Serves JSON-RPC with one message on each line, which is MCP's transport on standard input and output. */
import type { Readable, Writable } from 'node:stream'
import { attempt } from '../../contract/attempt.ts'
import { isObject } from '../../util/is-object.ts'

const MAX_LINE_CHARACTERS = 1 << 23
/** Further requests wait in the pipe. */
const MAX_RUNNING = 16

export type RpcMethods = Readonly<Record<string, (params: Record<string, unknown>) => object | Promise<object>>>

/** Resolves when the input has ended and every request is answered. Notifications are ignored. */
export async function serveJsonRpc(methods: RpcMethods, input: Readable, output: Writable, signal: AbortSignal): Promise<void> {
  const running = new Set<Promise<void>>()
  const reply = (id: unknown, outcome: object): void =>
    void output.write(`${JSON.stringify({ jsonrpc: '2.0', id, ...outcome })}\n`)
  const refuse = (id: unknown, code: number, message: string): void => reply(id, { error: { code, message } })

  async function answer(line: string): Promise<void> {
    const message: unknown = attempt(() => JSON.parse(line))
    if (!isObject(message))
      return message === undefined ? refuse(null, -32700, 'Parse error') : refuse(null, -32600, 'Invalid request')
    const { id, method, params } = message
    if (id === undefined || typeof method !== 'string') return
    const work = Object.hasOwn(methods, method) ? methods[method] : undefined
    if (!work) return refuse(id, -32601, 'Method not found')
    reply(id, { result: await work(isObject(params) ? params : {}) })
  }

  const stop = (): void => void input.destroy()
  signal.addEventListener('abort', stop)
  let rest = ''
  try {
    for await (const chunk of input.setEncoding('utf8') as AsyncIterable<string>) {
      const lines = chunk.split('\n')
      // A line that is cut short is answered as malformed.
      lines[0] = rest.length > MAX_LINE_CHARACTERS ? rest : rest + lines[0]
      rest = lines.pop() ?? ''
      for (const line of lines.filter((one) => one.trim())) {
        while (running.size >= MAX_RUNNING) await Promise.race(running)
        const task = answer(line).finally(() => running.delete(task))
        running.add(task)
      }
    }
  } catch {
    // The client has gone, or this process was told to stop.
  }
  signal.removeEventListener('abort', stop)
  await Promise.all(running)
}
