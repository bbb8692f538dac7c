/** Sends a request to the node's own public URL. The operator wrote that address, so it may be private, and is not guarded. */
import { request as plainRequest } from 'node:http'
import { request as secureRequest } from 'node:https'
import { z } from 'zod'
import { proxyCheck, type SeenRequest } from '../../ports/proxy-check.ts'

export interface Probe {
  /** 0 if nothing answered. */
  readonly status: number
  readonly seen?: SeenRequest | undefined
  /** Whether the answer is one of a node's errors. */
  readonly isProblem?: boolean
}

const seenRequest = z.object({
  instance: z.string(),
  looksLocal: z.boolean(),
  isProxied: z.boolean(),
  isTrusted: z.boolean(),
  namesClient: z.boolean(),
  hasPublicHost: z.boolean(),
  isSecure: z.boolean(),
})

function seenIn(text: string): SeenRequest | undefined {
  try {
    return seenRequest.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}

const MAX_ANSWER_LENGTH = 16_384
const headersOf = {
  plain: {},
  upload: { 'content-type': 'application/octet-stream' },
  websocket: {
    'connection': 'Upgrade',
    'upgrade': 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': `${'A'.repeat(22)}==`,
  },
}

export function probeProxy(origin: string, kind: keyof typeof headersOf, signal: AbortSignal): Promise<Probe> {
  const send = origin.startsWith('https:') ? secureRequest : plainRequest
  const body = kind === 'upload' ? Buffer.alloc(proxyCheck.uploadBytes) : undefined
  return new Promise((resolve) => {
    const request = send(origin + proxyCheck.path, {
      method: body ? 'POST' : 'GET',
      headers: headersOf[kind],
      agent: false,
      signal,
    })
    const unanswered = (): void => resolve({ status: 0 })
    request.on('error', unanswered).on('close', unanswered)
    request.on('response', (response) => {
      request.off('close', unanswered)
      let text = ''
      response.on('data', (piece: Buffer) => {
        text += piece.toString()
        if (text.length > MAX_ANSWER_LENGTH) response.destroy()
      })
      response.on('close', () => {
        const seen = seenIn(text)
        resolve({ status: response.statusCode ?? 0, seen, isProblem: text.includes('urn:vivim:error:') })
        request.destroy()
      })
    })
    request.end(body)
  })
}
