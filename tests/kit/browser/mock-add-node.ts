/** Mocks the responses for adding a node, for cases that would otherwise need a lost machine. */
import type { Page } from 'playwright-core'
import type { nodes } from '../../../node-core/contract/api/nodes.ts'
import type { Output } from '../../../node-core/contract/method.ts'

type Answer = Output<(typeof nodes)['nodes.add']>

/** Responds with each of `answers` in turn, repeating the last. Returns a list that collects the requests. */
export async function mockAddNode(page: Page, ...answers: readonly [Answer, ...Answer[]]): Promise<readonly unknown[]> {
  const asked: unknown[] = []
  await page.route('**/api/v1/nodes', (route) => {
    if (route.request().method() !== 'POST') return route.fallback()
    const { event, data } = answers[Math.min(asked.length, answers.length - 1)] as Answer
    asked.push(route.request().postDataJSON())
    return route.fulfill({ contentType: 'text/event-stream', body: `event: ${event}\ndata: ${JSON.stringify(data)}\n\n` })
  })
  return asked
}
