/**
 * Leader election and messaging between tabs. Browsers allow six connections per origin, so one stream per tab would starve
 * the seventh tab.
 */
export interface TabGroup {
  /** This tab's name in the group. */
  readonly id: string
  /** Resolves once other tabs can wait for this one with `whenClosed`. It counts as closed when `signal` aborts. */
  join(signal: AbortSignal): Promise<void>
  whenClosed(id: string, closed: () => void, signal: AbortSignal): void
  /** Runs `work` once this tab is the leader. Leadership ends when it finishes or `signal` aborts. */
  lead(work: () => Promise<void>, signal: AbortSignal): Promise<void>
  /** Broadcasts to the other tabs, in memory only. */
  tell(message: unknown): void
  /** Receives broadcasts until `signal` aborts. */
  onMessage(listener: (message: unknown) => void, signal: AbortSignal): void
}

/** Required browser APIs. Web Locks are missing in insecure contexts. */
interface Host {
  readonly navigator: { readonly locks?: Pick<LockManager, 'request'> }
  readonly BroadcastChannel?: typeof BroadcastChannel
}

/** Coordinates the tabs that share `name`. Without the required APIs, every tab leads. */
export function createTabGroup(host: Host, name: string, id: string): TabGroup {
  const { locks } = host.navigator
  if (!locks || !host.BroadcastChannel)
    return { id, join: async () => {}, whenClosed: () => {}, lead: (work) => work(), tell: () => {}, onMessage: () => {} }
  const channel = new host.BroadcastChannel(name)
  return {
    id,
    join: (signal) =>
      new Promise((joined) => {
        const hold = () => {
          joined()
          return new Promise((release) => signal.addEventListener('abort', release, { once: true }))
        }
        locks.request(`${name} ${id}`, { signal }, hold).catch(() => joined())
      }),
    whenClosed: (other, closed, signal) => void locks.request(`${name} ${other}`, { signal }, closed).catch(() => {}),
    async lead(work, signal) {
      try {
        await locks.request(name, { signal }, work)
      } catch {
        // Aborted, or locks are denied, in which case this tab works alone.
        if (!signal.aborted) await work()
      }
    },
    tell: (message) => channel.postMessage(message),
    onMessage(listener, signal) {
      channel.addEventListener('message', ({ data }) => listener(data), { signal })
      signal.addEventListener('abort', () => channel.close(), { once: true })
    },
  }
}
