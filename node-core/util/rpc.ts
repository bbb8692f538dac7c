/** The protocol of every worker thread and helper process: calls over a message port. Preserves `VivimError` codes. */
import { type ErrorCode, isVivimError, VivimError } from '../contract/errors.ts'
import type { ImportFault } from '../contract/library/import-reasons.ts'

export interface Port {
  postMessage(message: unknown): void
  postMessage(message: unknown, moved: ArrayBuffer[]): void
  on(event: 'message', listener: (message: unknown) => void): unknown
}
// biome-ignore lint/suspicious/noExplicitAny: any function of promises; each side's interface types the calls
type Methods = Record<string, (...args: any[]) => Promise<unknown>>

interface Call {
  call: number
  method: string
  args: unknown[]
}
interface Answer {
  answer: number
  ok: boolean
  value: unknown
}
interface Failure {
  code: ErrorCode | null
  detail: string | undefined
  fault: ImportFault | undefined
  message: string
  stack: string | undefined
}

const isCall = (message: unknown): message is Call => typeof message === 'object' && message !== null && 'call' in message
const isAnswer = (message: unknown): message is Answer => typeof message === 'object' && message !== null && 'answer' in message

/** Serves `methods` on the port. */
export function expose(port: Port, methods: object): void {
  const table = methods as Methods
  port.on('message', (message) => {
    if (!isCall(message)) return
    const method = table[message.method]
    const done = (ok: boolean, value: unknown): void => {
      port.postMessage({ answer: message.call, ok, value } satisfies Answer)
    }
    if (!method) {
      done(false, failureOf(new VivimError('internal', `No method ${message.method}.`)))
      return
    }
    method(...message.args).then(
      (value) => {
        done(true, value)
      },
      (error: unknown) => {
        done(false, failureOf(error))
      },
    )
  })
}

/**
 * Returns a client proxy. Once `ended` settles, pending and new calls fail with `unavailable`. `moved` names the buffers
 * of a call's arguments that are transferred instead of copied.
 */
export function connect<T extends object>(
  port: Port,
  ended?: Promise<unknown>,
  moved?: (args: readonly unknown[]) => Iterable<ArrayBuffer>,
): T {
  const open = new Map<number, { resolve(value: unknown): void; reject(error: unknown): void }>()
  let next = 1
  let over = false
  port.on('message', (message) => {
    if (!isAnswer(message)) return
    const call = open.get(message.answer)
    open.delete(message.answer)
    if (message.ok) call?.resolve(message.value)
    else call?.reject(errorOf(message.value as Failure))
  })
  void ended?.finally(() => {
    over = true
    for (const call of open.values()) call.reject(new VivimError('unavailable', 'The node is stopping.'))
    open.clear()
  })
  return new Proxy({} as T, {
    get: (_, method) =>
      method === 'then'
        ? undefined
        : (...args: unknown[]) =>
            new Promise((resolve, reject) => {
              if (over) {
                reject(new VivimError('unavailable', 'The node is stopping.'))
                return
              }
              const call = next++
              open.set(call, { resolve, reject })
              port.postMessage({ call, method: String(method), args } satisfies Call, [...(moved?.(args) ?? [])])
            }),
  })
}

const failureOf = (error: unknown): Failure => ({
  code: isVivimError(error) ? error.code : null,
  detail: isVivimError(error) ? error.detail : undefined,
  fault: isVivimError(error) ? error.fault : undefined,
  message: error instanceof Error ? error.message : String(error),
  stack: error instanceof Error ? error.stack : undefined,
})
function errorOf(failure: Failure): Error {
  const cause = Object.assign(new Error(failure.message), { stack: failure.stack })
  return failure.code
    ? new VivimError(failure.code, failure.detail, { cause, ...(failure.fault && { fault: failure.fault }) })
    : cause
}
