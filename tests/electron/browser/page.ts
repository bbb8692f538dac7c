/** One page of the browser as a window needs it: its frames, its navigations and what its preload says. */
import type { Rectangle } from 'electron'
import { z } from 'zod'
import type { Session } from './cdp.ts'
import type { Chromium } from './chromium.ts'
import { binding, worldName } from './preload-source.ts'

/** Events from a page to its window. */
export interface PageListener {
  /** A page wants to go elsewhere; answers whether it may. */
  navigates(url: string, kind: 'navigate' | 'redirect' | 'frame'): boolean
  opens(url: string): void
  navigated(url: string, within: boolean): void
  loading(now: boolean): void
  ready(what: 'dom' | 'load' | 'painted'): void
  onMessage(message: PageMessage): void
  /** The page was closed, or its process ended, with what the browser says of that. */
  gone(crash?: { status: string; errorCode: number }): void
}

/** A message from the preload's world through its binding. */
const messageSchema = z.looseObject({ type: z.string(), channel: z.string().default(''), args: z.string().default('') })
export type PageMessage = z.output<typeof messageSchema>

export interface Page {
  readonly target: string
  readonly session: Session
  /** Goes to an address; answers the browser's error where that failed. */
  go(url: string): Promise<string | undefined>
  /** Puts the page's window there. */
  place(where: Rectangle): Promise<void>
  /** Calls a function that the preload's world has, where there is one. */
  tell(name: 'settle' | 'deliver' | 'files', ...args: unknown[]): Promise<void>
}

/** Opens a page that begins with these scripts. */
export async function openPage(
  { connection }: Chromium,
  scripts: { page: string; preload: string },
  { x, y, width, height }: Rectangle,
  listener: PageListener,
): Promise<Page> {
  const { browser } = connection
  const place = { left: x, top: y, width, height }
  const { targetId: target } = await browser.send('Target.createTarget', { url: 'about:blank', newWindow: true, ...place })
  const { sessionId } = await browser.send('Target.attachToTarget', { targetId: target, flatten: true })
  const session = connection.session(sessionId)
  let world: number | undefined
  const own = new Set<string>()

  let gone = false
  const leave = (crash?: { status: string; errorCode: number }) => {
    if (gone) return
    gone = true
    // The remains of a crashed page never respond, and a search for the window's page would wait for them.
    if (crash) browser.send('Target.closeTarget', { targetId: target }).catch(() => undefined)
    listener.gone(crash)
  }
  browser.on('Target.targetCrashed', (event) => event.targetId === target && leave(event))
  browser.on('Target.targetDestroyed', (event) => event.targetId === target && leave())

  session.on('Runtime.executionContextCreated', ({ context }) => {
    const { frameId } = z.object({ frameId: z.string().optional() }).parse(context.auxData ?? {})
    if (context.name === worldName && frameId === target) world = context.id
  })
  session.on('Runtime.executionContextDestroyed', ({ executionContextId }) => {
    if (executionContextId === world) world = undefined
  })
  session.on('Runtime.bindingCalled', ({ payload, executionContextId }) => {
    // A world of a page that was left has nothing to say any more.
    if (executionContextId === world) listener.onMessage(messageSchema.parse(JSON.parse(payload)))
  })
  session.on('Page.frameNavigated', ({ frame }) => {
    if (frame.parentId === undefined && frame.url !== 'about:blank')
      listener.navigated(frame.url + (frame.urlFragment ?? ''), false)
  })
  session.on('Page.navigatedWithinDocument', ({ frameId, url }) => void (frameId === target && listener.navigated(url, true)))
  session.on('Page.frameStartedLoading', ({ frameId }) => void (frameId === target && listener.loading(true)))
  session.on('Page.frameStoppedLoading', ({ frameId }) => void (frameId === target && listener.loading(false)))
  session.on('Page.domContentEventFired', () => listener.ready('dom'))
  session.on('Page.loadEventFired', () => listener.ready('load'))
  session.on('Page.lifecycleEvent', ({ name, frameId }) => {
    if (frameId === target && name === 'firstPaint') listener.ready('painted')
  })
  session.on('Page.windowOpen', ({ url }) => listener.opens(url))
  // The app decides what the page may open: a browser with windows has opened it before anybody is asked.
  browser.on('Target.targetCreated', ({ targetInfo: { openerId, targetId } }) => {
    if (openerId === target) browser.send('Target.closeTarget', { targetId }).catch(() => undefined) // the browser is gone
  })
  session.on('Page.frameRequestedNavigation', ({ url, frameId }) => {
    // An address of a scheme that Chromium does not know never becomes a request.
    if (!/^(https?|data|blob|about|file|javascript):/.test(url) && frameId === target) listener.navigates(url, 'navigate')
  })
  session.on('Fetch.requestPaused', ({ requestId, request, frameId, redirectedRequestId }) => {
    const url = request.url + (request.urlFragment ?? '')
    const asked = own.delete(url)
    const kind = frameId !== target ? 'frame' : redirectedRequestId === undefined ? 'navigate' : 'redirect'
    const answer = asked || listener.navigates(url, kind)
    const done = answer
      ? session.send('Fetch.continueRequest', { requestId })
      : session.send('Fetch.failRequest', { requestId, errorReason: 'Aborted' })
    done.catch(() => undefined) // the page is gone
  })
  await Promise.all([
    session.send('Page.enable'),
    session.send('Page.setLifecycleEventsEnabled', { enabled: true }),
    session.send('Runtime.enable'),
    session.send('Runtime.addBinding', { name: binding, executionContextName: worldName }),
    session.send('Page.addScriptToEvaluateOnNewDocument', { source: scripts.page }),
    session.send('Page.addScriptToEvaluateOnNewDocument', { source: scripts.preload, worldName }),
    session.send('Fetch.enable', { patterns: [{ resourceType: 'Document', requestStage: 'Request' }] }),
  ])
  return {
    target,
    session,
    async go(url) {
      own.add(url)
      const { errorText } = await session.send('Page.navigate', { url })
      own.delete(url)
      return errorText
    },
    async place({ x, y, width, height }) {
      const { windowId } = await browser.send('Browser.getWindowForTarget', { targetId: target })
      await browser.send('Browser.setWindowBounds', { windowId, bounds: { left: x, top: y, width, height } })
    },
    async tell(name, ...args) {
      if (world === undefined) return
      const expression = `globalThis.standIn.${name}(${args.map((one) => JSON.stringify(one)).join(', ')})`
      await session.send('Runtime.evaluate', { expression, contextId: world })
    },
  }
}
