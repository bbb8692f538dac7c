/**
 * Makes a browser page act as the desktop app's window. The test controls the preload API's results and events, and the
 * session is added outside the page. For states that are hard to reach in a real app.
 */
import type { Page } from 'playwright-core'
import type { ShellEvent } from '../../../node-core/contract/desktop/shell.ts'

export interface AppBridge {
  /** The name and input of every call from the page, except those for preferences. */
  readonly calls: readonly { readonly name: string; readonly input: unknown }[]
  /** Sends an event to the page. */
  tell(event: ShellEvent): Promise<void>
}

/**
 * Prepares `page`. URLs that it opens afterwards behave as in the app.
 * @param token a session token for the node that serves the page
 * @param answers each app method's result by name, or `{ error }` for a refusal. Unlisted methods return undefined.
 */
export async function bridgeTo(page: Page, token: string, answers: Readonly<Record<string, unknown>>): Promise<AppBridge> {
  const calls: { name: string; input: unknown }[] = []
  await page.route('**/api/**', (route) =>
    route.continue({ headers: { ...route.request().headers(), authorization: `Bearer ${token}` } }),
  )
  await page.exposeFunction('noteCall', (name: string, input: unknown) => void calls.push({ name, input }))
  await page.addInitScript((table) => {
    if (window !== window.top) return
    const listeners = new Set<(event: unknown) => void>()
    const call = async (name: string, input: unknown) => {
      if (name === 'preferences.load') return { value: localStorage.getItem('preferences') }
      if (!name.startsWith('preferences.')) await Reflect.get(window, 'noteCall')(name, input)
      const answer = table[name]
      return answer instanceof Object && 'error' in answer ? answer : { value: answer }
    }
    const on = (listener: (event: unknown) => void) => {
      listeners.add(listener)
      return () => listeners.delete(listener)
    }
    Reflect.set(window, 'tellPage', (event: unknown) => {
      for (const listener of listeners) listener(event)
    })
    Reflect.set(window, 'vivim', { platform: 'linux', version: '1.0.0', call, on, openFiles: async () => ({ value: undefined }) })
  }, answers)
  return { calls, tell: (event) => page.evaluate((reported) => Reflect.get(window, 'tellPage')(reported), event) }
}
