/** Registers, removes and updates the service worker. */
import { outboxTag, pushScope, takeOver } from '../worker/messages.ts'
import { shareScope } from '../worker/share-target.ts'

export interface WorkerInstaller {
  begin(): Promise<void>
  end(): Promise<void>
  /** Ends the push subscription, so that a node which was not told of a sign-out can send no more messages. */
  endPush(): Promise<void>
  /** Requests a background sync of the outbox, if the browser supports it. */
  readonly sendLater: () => void
  /** Calls `ready` when an update has been downloaded. Its argument activates the update and reloads. */
  onNewer(ready: (activate: () => void) => void): void
}

export const script = '/service-worker.js'

/** `workers` is undefined in insecure contexts, where nothing is registered. */
export function createWorkerInstaller(workers: ServiceWorkerContainer | undefined, reload: () => void): WorkerInstaller {
  let ready: ((activate: () => void) => void) | undefined
  let newer: ServiceWorker | undefined
  const offer = (worker: ServiceWorker | null) => {
    // The first install is not an update.
    if (!worker || !workers?.controller) return
    newer = worker
    tell()
  }
  const tell = () => {
    const worker = newer
    if (!worker || !ready) return
    ready(() => {
      workers?.addEventListener('controllerchange', reload, { once: true })
      worker.postMessage(takeOver)
    })
  }
  return {
    async begin() {
      if (!workers) return
      try {
        const registration = await workers.register(script, { scope: '/', updateViaCache: 'none' })
        offer(registration.waiting)
        registration.addEventListener('updatefound', () => {
          const worker = registration.installing
          worker?.addEventListener('statechange', () => worker.state === 'installed' && offer(worker))
        })
      } catch {
        // Blocked or offline. The UI still works while the node is reachable.
      }
    },
    async end() {
      for (const registration of (await workers?.getRegistrations()) ?? [])
        if (![pushScope, shareScope].some((scope) => registration.scope.endsWith(scope))) await registration.unregister()
      for (const name of workers ? await caches.keys() : []) await caches.delete(name)
    },
    async endPush() {
      for (const registration of (await workers?.getRegistrations()) ?? [])
        if (registration.scope.endsWith(pushScope)) await registration.unregister()
    },
    sendLater() {
      // Most browsers lack background sync and send on the next visit instead.
      void workers?.getRegistration().then((registration) => {
        const sync: unknown = registration && Reflect.get(registration, 'sync')
        if (hasRegister(sync)) void sync.register(outboxTag).catch(() => {})
      })
    },
    onNewer(next) {
      ready = next
      tell()
    },
  }
}

const hasRegister = (sync: unknown): sync is { register(tag: string): Promise<void> } =>
  typeof sync === 'object' && sync !== null && 'register' in sync
