/**
 * Runs in the sandbox before a page's own scripts. It imitates, within the frame, what the sandbox refuses: storage, the
 * submitting of forms and dialogs. It grants nothing, and a page could do all of this itself.
 */

function memoryStorage(): Storage {
  const items = new Map<string, string>()
  const methods = {
    getItem: (key: unknown) => items.get(String(key)) ?? null,
    setItem: (key: unknown, value: unknown) => void items.set(String(key), String(value)),
    removeItem: (key: unknown) => void items.delete(String(key)),
    clear: () => items.clear(),
    key: (index: number) => [...items.keys()][index] ?? null,
  }
  // Pages also read and write items as properties.
  return new Proxy({} as Storage, {
    get: (_, key: string) =>
      key === 'length' ? items.size : Object.hasOwn(methods, key) ? methods[key as keyof typeof methods] : items.get(key),
    set: (_, key: string, value) => Boolean(items.set(key, String(value))),
    has: (_, key: string) => items.has(key),
    deleteProperty: (_, key: string) => items.delete(key) || true,
    ownKeys: () => [...items.keys()],
    getOwnPropertyDescriptor: (_, key: string) =>
      items.has(key) ? { value: items.get(key), enumerable: true, configurable: true, writable: true } : undefined,
  })
}

/** The storage that Claude gives its artifacts. */
function claudeStorage(): object {
  const items = memoryStorage()
  return {
    get: async (key: string) => (key in items ? { key, value: items.getItem(key) } : null),
    set: async (key: string, value: string) => items.setItem(key, value) ?? { key, value },
    delete: async (key: string) => items.removeItem(key) ?? { key, deleted: true },
    list: async (prefix = '') => ({ keys: Object.keys(items).filter((key) => key.startsWith(prefix)) }),
  }
}

const NOTICE_MS = 4000
let notice: HTMLElement | undefined

/** Stands in for a dialog. It cannot wait for an answer. */
function show(message: unknown = ''): void {
  notice?.remove()
  const shown = Object.assign(document.createElement('div'), { role: 'alert', textContent: String(message) })
  shown.style.cssText =
    'position:fixed;z-index:2147483647;inset:auto 16px 16px;width:fit-content;margin:auto;padding:10px 16px;border-radius:8px;' +
    'background:#1d1f21;color:#fff;font:14px/1.4 system-ui,sans-serif;white-space:pre-wrap;pointer-events:none'
  notice = document.documentElement.appendChild(shown)
  setTimeout(() => shown.remove(), NOTICE_MS)
}

const standIns = {
  localStorage: memoryStorage(),
  sessionStorage: memoryStorage(),
  storage: claudeStorage(),
  alert: show,
  // Whatever the page then does is undone by running it again.
  confirm: (message?: string) => show(message) ?? true,
  prompt: (message?: string, suggested?: string) => show(message) ?? suggested ?? null,
  // Claude's inline diagrams call this to ask a further question.
  sendPrompt: () => {},
}
for (const [name, value] of Object.entries(standIns))
  Object.defineProperty(window, name, { value, configurable: true, writable: true })

// The browser's `caches`, `serviceWorker` and `cookie` throw when they are merely read. A service worker never starts.
Reflect.deleteProperty(window, 'caches')
const never = (): Promise<never> => new Promise(() => {})
const serviceWorker = Object.assign(new EventTarget(), {
  controller: null,
  ready: never(),
  register: never,
  getRegistration: async () => undefined,
  getRegistrations: async () => [],
})
Object.defineProperty(navigator, 'serviceWorker', { value: serviceWorker, configurable: true })
Object.defineProperty(document, 'cookie', { get: () => '', set: () => {}, configurable: true })

type Control = HTMLButtonElement | HTMLInputElement
const isSubmitter = (element: unknown): element is Control =>
  (element instanceof HTMLButtonElement || element instanceof HTMLInputElement) && /^(?:submit|image)$/.test(element.type)

/** Without `allow-forms` the browser fires no `submit` event. Nothing is sent either way. */
function submit(form: HTMLFormElement, submitter: Control | null = null): void {
  if (!form.noValidate && !submitter?.formNoValidate && !form.reportValidity()) return
  const proceeds = form.dispatchEvent(new SubmitEvent('submit', { bubbles: true, cancelable: true, submitter }))
  if (proceeds && form.method === 'dialog') form.closest('dialog')?.close(submitter?.value)
}
HTMLFormElement.prototype.requestSubmit = function (submitter) {
  submit(this, isSubmitter(submitter) ? submitter : null)
}

/** Acts after the page's own handlers, unless one of them cancelled the event. */
const afterHandlers = (event: Event, act: () => void): void => void setTimeout(() => event.defaultPrevented || act())

addEventListener(
  'click',
  (event) => {
    const button = event.composedPath().find(isSubmitter)
    const form = button?.form
    if (form) afterHandlers(event, () => submit(form, button))
  },
  true,
)
// In a form with a button, Enter clicks that button.
addEventListener(
  'keydown',
  (event) => {
    const form = event.key === 'Enter' && !event.isComposing && event.target instanceof HTMLInputElement && event.target.form
    if (form && ![...form.elements].some(isSubmitter)) afterHandlers(event, () => submit(form))
  },
  true,
)

/** Pages are written for Tailwind 3, and may set colours in `tailwind.config`. Version 4 reads both from a style sheet. */
function tailwindTheme(colours: object, prefix = '--color'): string {
  return Object.entries(colours)
    .map(([key, value]) => {
      const name = key === 'DEFAULT' ? prefix : `${prefix}-${key}`
      return typeof value === 'object' && value ? tailwindTheme(value, name) : `${name}:${value};`
    })
    .join('')
}
Object.assign(window, {
  tailwind: {
    set config(config: { darkMode?: string; theme?: { colors?: object; extend?: { colors?: object } } }) {
      const dark = config.darkMode === 'class' ? '@custom-variant dark (&:where(.dark, .dark *));' : ''
      const textContent = `${dark}@theme{${tailwindTheme({ ...config.theme?.colors, ...config.theme?.extend?.colors })}}`
      document.head.append(Object.assign(document.createElement('style'), { type: 'text/tailwindcss', textContent }))
    },
  },
})

export {}
