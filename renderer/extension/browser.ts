/** The part of the WebExtensions API that the extension uses. Chromium and Firefox both offer it as `chrome`. */

interface Listeners<Listener> {
  addListener(listener: Listener): void
}
/** `automatic` is like `site`, but skips what only a click may save. */
export type ReadMode = 'site' | 'page' | 'automatic'
/** From the popup, or from a tab's watcher. */
type Message = { tab: number; url: string | undefined } | { watcher: 'save' | 'left' | 'blank' }
type Tab = { id: number; url?: string; incognito: boolean }
type Script<Result> = { files: string[] } | { func: (name: string, input: unknown) => Promise<Result>; args: [string, unknown] }

interface Browser {
  runtime: {
    /** Undefined in a tab's script once the extension is updated or removed. */
    id?: string
    getPlatformInfo(): Promise<unknown>
    onInstalled: Listeners<(details: { reason: string }) => void>
    onMessage: Listeners<(message: Message, sender: { url?: string; tab?: Tab }, reply: (answer: unknown) => void) => boolean>
    sendMessage<Answer>(message: Message): Promise<Answer>
    reload(): void
    getURL(path: string): string
    openOptionsPage(): Promise<void>
  }
  tabs: {
    query(filter: { active: true; currentWindow: true } | { url: string[] }): Promise<Tab[]>
    create(tab: { url: string }): Promise<unknown>
  }
  action: {
    setBadgeText(details: { tabId: number; text: string }): Promise<void>
    setBadgeBackgroundColor(details: { tabId: number; color: string }): Promise<void>
    setTitle(details: { tabId: number; title: string }): Promise<void>
  }
  scripting: {
    getRegisteredContentScripts(): Promise<{ id: string }[]>
    registerContentScripts(scripts: { id: string; matches: string[]; js: string[] }[]): Promise<void>
    unregisterContentScripts(filter: { ids: string[] }): Promise<void>
    executeScript<Result>(script: { target: { tabId: number } } & Script<Result>): Promise<{ result?: Result }[]>
  }
  storage: {
    onChanged: Listeners<(changes: object) => void>
    local: { get(key: string): Promise<Record<string, unknown>>; set(values: object): Promise<void> }
  }
  permissions: Record<'contains' | 'request' | 'remove', (wanted: { origins: string[] }) => Promise<boolean>> &
    Record<'onAdded' | 'onRemoved', Listeners<() => void>>
}

export const browser: Browser = Reflect.get(globalThis, 'chrome')
