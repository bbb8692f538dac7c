/**
 * The whole UI in jsdom, signed in over HTTP to a node in the same process. It loads no styles, so layout, focus order and
 * contrast need a browser.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { cleanup, configure, getConfig, render, screen, waitFor, within } from '@testing-library/react'
import { userEvent } from '@testing-library/user-event'
import { createElement } from 'react'
import { expect, onTestFinished } from 'vitest'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import { App } from '../../../renderer/app/app.tsx'
import { createDrafts } from '../../../renderer/app/drafts.ts'
import { forgetEntryStates } from '../../../renderer/app/entry-state.ts'
import { hostOf } from '../../../renderer/app/host.ts'
import { loadPreferences, type Preferences } from '../../../renderer/app/preferences.ts'
import { createSession, type UrlSecret } from '../../../renderer/app/session/session.ts'
import { createClient, type Fetch } from '../../../renderer/client.ts'
import { presetLibrary } from '../../../renderer/screens/library/library-state.ts'
import { sectionIds } from '../../../renderer/screens/settings/sections.ts'
import { storeInMemory } from '../../../renderer/stored-value.ts'
import type { SocialNode } from '../nodes/social-node.ts'
import { maybeDelayed, stepPauseMs } from '../slow.ts'
import { dom } from './window.ts'

export { screen, waitFor, within }

const textOf = (container: Node): string => (container.textContent ?? document.body.textContent).slice(0, 2000)

configure({
  asyncUtilTimeout: 30_000,
  // A failed query runs again at every change, so its error must be cheap to build.
  getElementError: (message, container) => new Error(`${message?.split('\n')[0]}\nThe text is: ${textOf(container)}`),
})
if (stepPauseMs) {
  const { asyncWrapper } = getConfig()
  configure({ asyncWrapper: (step) => asyncWrapper(() => sleep(stepPauseMs).then(step)) })
}
// The node's answers arrive at any time, so React cannot expect them inside `act`.
Reflect.set(globalThis, 'IS_REACT_ACT_ENVIRONMENT', false)

export interface AppOptions {
  /** What the session may do. Everything by default. */
  readonly capabilities?: InputOf<'links.create'>['capabilities']
  /** What the address holds instead of a new sign-in link. With null, the window is signed out. */
  readonly secret?: UrlSecret | null
  /** Makes this the desktop app's window: see `playDesktopApp`. */
  readonly bridge?: object
  readonly preferences?: Partial<Preferences>
  /** Handles each of the page's requests, for example to delay it or to lose its answer. `send` passes it to the node. */
  readonly intercept?: (route: string, send: () => Promise<Response>) => Promise<Response>
}

/** Types, clicks and presses keys. */
export const user = userEvent.setup({ delay: null, pointerEventsCheck: 0 })

let pending = { requests: 0, isIntercepted: false }

/** Shows the app at `path` until the test ends. There is one window, so calling it again is like loading another page. */
export async function openApp(
  node: Pick<SocialNode, 'url' | 'call'>,
  path = '/',
  { capabilities, secret, bridge, preferences, intercept }: AppOptions = {},
): Promise<void> {
  closeApp()
  onTestFinished(endTest)
  dom.reconfigure({ url: node.url + path })
  const own = { requests: 0, isIntercepted: intercept !== undefined }
  pending = own
  const request: Fetch = (target, init) => {
    own.requests++
    const send = () => maybeDelayed(() => fetch(new URL(String(target), node.url), init))
    return (intercept?.(`${init?.method ?? 'GET'} ${target}`, send) ?? send()).finally(() => {
      own.requests--
      // As in a browser, a page that was replaced gets no answer. Otherwise its code could navigate the next page.
      return pending === own ? undefined : new Promise(() => {})
    })
  }
  const stores = { store: storeInMemory<never>(), device: storeInMemory<never>(), pending: storeInMemory<never>() }
  const session = createSession({ fetch: request, name: 'Test window', ...stores })
  const newLink = async () => ({ link: (await node.call('links.create', { capabilities })).link.slice('/#link='.length) })
  await session.start(secret === null ? undefined : (secret ?? (await newLink())))
  if (bridge) Reflect.set(window, 'vivim', bridge)
  const host = hostOf(window)
  const keeper = await loadPreferences(host.preferences)
  keeper.change({ welcomed: true, ...preferences })
  render(
    createElement(App, {
      session: bridge ? undefined : session,
      client: createClient(request, session, () => undefined),
      offline: undefined,
      host,
      keeper,
      drafts: createDrafts(host, new EventTarget()),
      now: Date.now,
      random: (length) => crypto.getRandomValues(new Uint8Array(length)),
    }),
  )
  await loaded()
}

function closeApp(): void {
  cleanup()
  for (const mark of document.querySelectorAll('[data-writing]')) mark.remove()
  Reflect.deleteProperty(window, 'vivim')
  localStorage.clear()
  sessionStorage.clear()
}

/** Test files share the UI's modules, so a search, selection or filter would otherwise reach the next test. */
function endTest(): void {
  closeApp()
  forgetEntryStates()
  presetLibrary({})
}

const isWriting = (): boolean => document.querySelector('[data-writing]') !== null

/** Waits until every write has its answer, and the screen shows what it has changed. */
export const done = (): Promise<void> =>
  expect.poll(isWriting, { interval: 10, timeout: 30_000, message: 'a write is not done' }).toBe(false)

/** Waits until the screen has a heading and nothing is loading. Use it before asserting that something is absent. */
export async function loaded(): Promise<void> {
  // An answer can start another request, so two checks in a row must find none.
  let quiet = 0
  const check = (): number => {
    const busy =
      pending.requests > 0 || isWriting() || !document.querySelector('h1') || document.body.textContent.includes('Loading …')
    quiet = busy ? 0 : quiet + 1
    return quiet
  }
  await expect.poll(check, { interval: 15, message: 'the screen is still loading' }).toBeGreaterThan(2)
}

/** Goes to `path` as a link would. */
export async function navigate(path: string): Promise<void> {
  history.pushState(null, '', path)
  await loaded()
}

/** Opens the page of Settings that shows `text`, whichever that is. */
export async function openSetting(node: Pick<SocialNode, 'url' | 'call'>, text: string, options?: AppOptions): Promise<void> {
  const [first, ...others] = new Set([pageShowing.get(text) ?? sectionIds[0], ...sectionIds])
  await openApp(node, `/settings/${first}`, options)
  const isShown = () => within(screen.getByRole('main')).queryAllByText(text, { ignore: 'nav *' }).length > 0
  for (const section of others) if (!isShown()) await navigate(`/settings/${section}`)
  if (!isShown()) throw new Error(`No page of Settings shows “${text}”.`)
  pageShowing.set(text, location.pathname.slice('/settings/'.length))
}
const pageShowing = new Map<string, string>()

/**
 * Waits for an enabled button or menu item with this name, clicks the first, and waits until its write is done.
 * A test that intercepts requests may hold the answer back, so it calls `done` itself.
 */
export async function press(name: string | RegExp, container: HTMLElement = document.body): Promise<void> {
  const control = await waitFor(() => {
    const roles = container.querySelector('[role=menu]:not([hidden])') ? ['menuitem', 'button'] : ['button']
    const enabled = roles
      .flatMap((role) => within(container).queryAllByRole(role, { name }))
      .find((one) => !one.matches(':disabled, [aria-disabled=true], [aria-busy=true]'))
    if (!enabled) throw new Error(`No enabled button is named ${name}.`)
    return enabled
  })
  await user.click(control)
  if (!pending.isIntercepted) await done()
}

/** Replaces the text of a field in one step, which is much faster than typing it. */
export async function fill(field: HTMLElement | Promise<HTMLElement>, text: string): Promise<void> {
  await user.clear(await field)
  if (text) await user.paste(text)
}

/** Waits until `text` is part of the text of `container`. */
export const shows = (text: string | RegExp, container: HTMLElement = document.body): Promise<void> =>
  waitFor(() => expect(container.textContent).toMatch(text))

/** Waits until `text` is no longer part of the text of `container`. */
export const hides = (text: string | RegExp, container: HTMLElement = document.body): Promise<void> =>
  waitFor(() => expect(container.textContent).not.toMatch(text))
