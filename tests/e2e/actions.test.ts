/** Each common action happens once, says what happened, and loses no input, whatever becomes of its request. */
import type { Page, Route } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { launchChromium } from '../kit/browser/chromium.ts'
import { done } from '../kit/browser/done.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { socialUser } from '../kit/browser/social-browser.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { setUpWith } from '../kit/requires.ts'
import { linkHost } from '../kit/social/link-host.ts'
import { actionNames, commonActions, type Prepared } from './common-actions.ts'

let page: Page
let actions: ReturnType<typeof commonActions>
/** What becomes of the next request that matches. */
let next: { request: RegExp; handle(route: Route): Promise<unknown> } | undefined
let sent: string[] = []
let marks = 0

setUpWith('chromium', async (cleanup) => {
  const [ada, bo, host] = await Promise.all([
    socialUser(cleanup, cleanup.use(await launchChromium()), 'ada'),
    socialNode({ handle: 'bo' }),
    linkHost(),
  ])
  cleanup.defer(() => bo.close())
  cleanup.use(host)
  await ada.call('profile.set', { handle: 'ada', name: 'Ada' })
  await ada.call('web-links.set-host', { url: host.url })
  page = ada.page
  page.setDefaultTimeout(15_000)
  actions = commonActions(ada, bo)
  await page.route(/\/api\/v1\/(?!live)/, (route) => {
    const request = `${route.request().method()} ${new URL(route.request().url()).pathname.slice('/api/v1'.length)}`
    sent.push(request)
    const handle = next?.request.test(request) && next.handle
    if (!handle) return route.continue()
    next = undefined
    return handle(route)
  })
  await page.reload()
})

async function prepare(name: (typeof actionNames)[number]) {
  next = undefined
  await pushRoute(page, '/help')
  for (const close of (await page.locator('[data-toasts]').getByRole('button', { name: 'Close' }).all()).reverse())
    await close.evaluateAll((all: HTMLElement[]) => all[0]?.click())
  const mark = `mark${++marks}x`
  const action = await actions[name](mark)
  sent = []
  return { ...action, mark }
}

async function press({ reveal, button, byKey }: Prepared, times = 1): Promise<void> {
  await reveal?.()
  if (!byKey) return await button.click({ clickCount: times })
  await button.focus()
  for (let count = 0; count < times; count++) await page.keyboard.press('Enter')
}

/** Presses, and resolves once the action's request has gone to `handle`. */
async function pressWith(action: Prepared, handle: (route: Route) => Promise<unknown>): Promise<void> {
  const handled = Promise.withResolvers<unknown>()
  next = { request: action.request, handle: (route) => handle(route).then(handled.resolve) }
  await press(action)
  await handled.promise
}

const inputOf = ({ field }: Prepared) => field?.evaluate((one: HTMLInputElement) => one.value ?? one.textContent)
const errors = () => page.locator('[role=alert], [data-error]').filter({ hasText: /\S/ }).allTextContents()

describe.each(actionNames)('%s', (name) => {
  it('happens once after a double press', async () => {
    const action = await prepare(name)
    await press(action, 2)
    await expect.poll(action.count).toBe(1)
    await done(page)
    expect(sent.filter((request) => action.request.test(request))).toHaveLength(1)
    expect([await action.count(), await errors()]).toEqual([1, []])
  })

  it('shows a refusal, and works at the next press', async () => {
    const action = await prepare(name)
    await pressWith(action, (route) => route.fulfill({ status: 507, json: { code: 'storage-full' } }))
    await done(page)
    expect(await errors()).toEqual([expect.stringMatching(/^The disk is full/)])
    expect([await action.count(), await inputOf(action)]).toEqual([0, action.field && action.mark])
    await press(action)
    await expect.poll(action.count).toBe(1)
    await done(page)
  })

  it('happens once if its answer is lost', async () => {
    const action = await prepare(name)
    await pressWith(action, (route) => route.fetch().then(() => route.abort()))
    await done(page)
    if (!action.removesScreen) expect(await errors()).toContainEqual(expect.stringMatching(/^VIVIM did not respond/))
    if (!action.settles) {
      expect(await inputOf(action)).toBe(action.field && action.mark)
      await press(action)
      await done(page)
      expect(await errors()).toEqual([])
    }
    expect(await action.count()).toBe(1)
  })

  it('leaves the user on the screen that they chose during a slow answer', async () => {
    const action = await prepare(name)
    let held: Route | undefined
    await pressWith(action, async (route) => {
      held = route
    })
    await pushRoute(page, '/help')
    await held?.continue()
    await done(page)
    expect([new URL(page.url()).pathname, await page.getByRole('dialog').count()]).toEqual(['/help', 0])
    expect([await action.count(), await errors()]).toEqual([1, []])
  })
})
