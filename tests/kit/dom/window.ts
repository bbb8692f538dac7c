/**
 * Runs before every file in `tests/dom`, and gives the process a jsdom window. Vitest's own jsdom environment would replace
 * `AbortController`, `EventTarget` and other globals that the node in the same process needs. Here Node's globals stay.
 */
import { type DOMWindow, JSDOM, VirtualConsole } from 'jsdom'

/** Node has these too, but the page needs the window's. */
const replaced = ['navigator', 'localStorage', 'sessionStorage']
/** The size in pixels of the window, and of each element. A list that renders only its visible rows needs one. */
const size = { width: 1280, height: 800, row: 40 }

/** The `JSDOM` behind the window, which can change its address. */
export const dom: JSDOM = Reflect.get(globalThis, 'jsdom') ?? install()

function install(): JSDOM {
  const virtualConsole = new VirtualConsole().forwardTo(console, { jsdomErrors: ['unhandled-exception'] })
  const jsdom = new JSDOM('<!doctype html><html><body></body></html>', {
    url: 'http://127.0.0.1',
    pretendToBeVisual: true,
    virtualConsole,
  })
  const { window } = jsdom
  addLayout(window)
  acceptNodeObjects(window)
  for (const name of Object.getOwnPropertyNames(window))
    if (!name.startsWith('_') && (replaced.includes(name) || !(name in globalThis)))
      Object.defineProperty(globalThis, name, { configurable: true, get: () => window[name] })
  for (const name of ['addEventListener', 'removeEventListener', 'dispatchEvent'] as const)
    Reflect.set(globalThis, name, window[name].bind(window))
  // Node's `fetch` needs its own FormData, which cannot read a form.
  globalThis.FormData = new Proxy(FormData, {
    construct: (own, [form]) => (form ? new window.FormData(form) : new own()),
  })
  Reflect.set(globalThis, 'jsdom', jsdom)
  return jsdom
}

/** jsdom lays nothing out. These stand-ins describe a wide window in which everything is in view. */
function addLayout(window: DOMWindow): void {
  const observer = (entryOf: (target: Element) => object) =>
    class {
      readonly #targets = new Set<Element>()
      readonly #notify: (entries: object[], observer: object) => void
      constructor(notify: (entries: object[], observer: object) => void) {
        this.#notify = notify
      }
      observe(target: Element): void {
        this.#targets.add(target)
        setTimeout(() => this.#targets.has(target) && this.#notify([{ target, ...entryOf(target) }], this))
      }
      unobserve = (target: Element): void => void this.#targets.delete(target)
      disconnect = (): void => this.#targets.clear()
    }
  const rectOf = (element: Element): DOMRect => {
    const scrolls =
      element.matches('main, [data-scroller], [style*="overflow-y"]') ||
      element.querySelector(':scope > [style*="contain: size"]')
    return new window.DOMRect(0, 0, size.width, scrolls ? size.height : size.row)
  }
  Object.assign(window, {
    innerWidth: size.width,
    innerHeight: size.height,
    matchMedia: (media: string) =>
      Object.assign(new window.EventTarget(), { media, matches: /min-width|pointer: fine|hover: hover|reduce/.test(media) }),
    ResizeObserver: observer((target) => ({ contentRect: rectOf(target) })),
    IntersectionObserver: observer(() => ({ isIntersecting: true, intersectionRatio: 1 })),
  })
  Object.assign(window.Element.prototype, {
    scrollTo() {},
    scrollBy() {},
    scrollIntoView() {},
    checkVisibility(this: Element) {
      return this.isConnected && !this.closest('[hidden]')
    },
  })
  Object.assign(window.Range.prototype, { getClientRects: () => [], getBoundingClientRect: () => new window.DOMRect() })
  Object.defineProperty(window.HTMLElement.prototype, 'offsetParent', {
    get(this: HTMLElement) {
      return this.parentElement
    },
  })
}

/** The page's code creates Node's events and signals, which jsdom refuses. */
function acceptNodeObjects(window: DOMWindow): void {
  const { prototype } = window.EventTarget
  const { addEventListener, dispatchEvent } = prototype
  prototype.addEventListener = function (type, listener, options) {
    if (typeof options !== 'object' || !options.signal) return addEventListener.call(this, type, listener, options)
    const { signal, ...others } = options
    if (signal.aborted) return
    addEventListener.call(this, type, listener, others)
    signal.addEventListener('abort', () => this.removeEventListener(type, listener, others))
  }
  prototype.dispatchEvent = function (event) {
    if (!(event instanceof Event)) return dispatchEvent.call(this, event)
    const { type, bubbles, cancelable } = event
    return dispatchEvent.call(this, new window.CustomEvent(type, { bubbles, cancelable, detail: Reflect.get(event, 'detail') }))
  }
}
