/** Gives renderer requests a working abort signal. Once a response has started, Electron cancels its body instead. */
import { cancelPath, requestIdHeader } from '../../node-core/contract/http/cancellation.ts'

type Handler = (request: Request, signal: AbortSignal) => Promise<Response>

export function withCancellation(handle: Handler): (request: Request) => Promise<Response> {
  const pending = new Map<string | null, AbortController>()
  return async (request) => {
    const id = request.headers.get(requestIdHeader)
    if (new URL(request.url).pathname === cancelPath) {
      pending.get(id)?.abort()
      return new Response(null, { status: 204 })
    }
    const controller = new AbortController()
    if (id !== null) pending.set(id, controller)
    try {
      return await handle(request, controller.signal)
    } finally {
      pending.delete(id)
    }
  }
}
