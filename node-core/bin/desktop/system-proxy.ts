/** Asks the app for the system's proxy. Only Chromium can read every system's settings and run a PAC script. */
import type { FromNode, ToNode } from '../../contract/desktop/desktop.ts'

/** Without an answer by then, the connection is tried directly. */
const ANSWER_TIMEOUT_MS = 5000

export interface SystemProxy {
  resolve(url: string): Promise<string>
  onAnswer(message: Extract<ToNode, { type: 'proxy' }>): void
}

export function createSystemProxy(post: (message: FromNode) => void): SystemProxy {
  const waiting = new Map<number, (answer: string) => void>()
  let requests = 0
  return {
    onAnswer: ({ request, answer }) => waiting.get(request)?.(answer),
    async resolve(url) {
      const request = requests++
      const { promise, resolve } = Promise.withResolvers<string>()
      const timer = setTimeout(resolve, ANSWER_TIMEOUT_MS, 'DIRECT')
      waiting.set(request, resolve)
      post({ type: 'proxy', request, url })
      return await promise.finally(() => {
        clearTimeout(timer)
        waiting.delete(request)
      })
    },
  }
}
