/** Requests that tell the desktop app's main process when they are aborted. */
import { cancelPath, requestIdHeader } from '../node-core/contract/http/cancellation.ts'
import { toBase64url } from './base64url.ts'
import type { Fetch } from './client.ts'

export function desktopTransport(
  fetch: Fetch,
  random: (length: number) => Uint8Array,
): { send: Fetch; newRequest: () => XMLHttpRequest } {
  function label(): { id: string; cancel: () => void } {
    const id = toBase64url(random(12))
    return {
      id,
      cancel: () => void fetch(cancelPath, { method: 'POST', headers: { [requestIdHeader]: id } }).catch(() => undefined),
    }
  }
  return {
    send(input, init) {
      const { id, cancel } = label()
      const headers = new Headers(init?.headers)
      headers.set(requestIdHeader, id)
      init?.signal?.addEventListener('abort', cancel)
      return fetch(input, { ...init, headers }).finally(() => init?.signal?.removeEventListener('abort', cancel))
    },
    newRequest() {
      const { id, cancel } = label()
      const request = new XMLHttpRequest()
      // Headers can be set only after `open`, which causes the first state change.
      request.addEventListener('readystatechange', () => request.setRequestHeader(requestIdHeader, id), { once: true })
      request.addEventListener('abort', cancel)
      return request
    },
  }
}
