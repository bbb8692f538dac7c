/** The part of the WebExtensions API that the extension uses. Chromium and Firefox both offer it as `chrome`. */

interface Listeners<Listener> {
  addListener(listener: Listener): void
}
type Script<Result> = { files: string[] } | { func: (mode: 'site' | 'page') => Promise<Result>; args: ['site' | 'page'] }

interface Browser {
  runtime: {
    onInstalled: Listeners<(details: { reason: string }) => void>
    onMessage: Listeners<(message: { tab: number }, sender: { url?: string }, reply: (answer: unknown) => void) => boolean>
    sendMessage<Answer>(message: { tab: number }): Promise<Answer>
    getURL(path: string): string
    openOptionsPage(): Promise<void>
  }
  tabs: {
    query(filter: { active: true; currentWindow: true }): Promise<{ id: number }[]>
    create(tab: { url: string }): Promise<unknown>
  }
  scripting: {
    executeScript<Result>(script: { target: { tabId: number } } & Script<Result>): Promise<{ result?: Result }[]>
  }
  storage: { local: { get(key: string): Promise<Record<string, unknown>>; set(values: object): Promise<void> } }
  permissions: Record<'contains' | 'request', (wanted: { origins: string[] }) => Promise<boolean>>
}

export const browser: Browser = Reflect.get(globalThis, 'chrome')
