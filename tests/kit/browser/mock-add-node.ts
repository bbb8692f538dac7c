/** A page whose node answers, where another one is added, what the test says: for answers that take a lost machine to get. */
import type { Page } from 'playwright-core'
import type { nodes } from '../../../node-core/contract/api/nodes.ts'
import type { Output } from '../../../node-core/contract/method.ts'

type Answer = Output<(typeof nodes)['nodes.add']>

/** Answers each request by the next one of `answers`, and the last one again. Returns what was asked, as it comes. */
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
