/** The browser's side of a Web Push subscription. */
import { pushScope } from '../worker/messages.ts'
import { script } from './install.ts'

/** The user has blocked notifications, or the browser could not reach its push service. */
export class PushRefused extends Error {
  readonly by: 'user' | 'browser'
  constructor(by: PushRefused['by'], options?: ErrorOptions) {
    super(`Push was refused by the ${by}.`, options)
    this.by = by
  }
}

export const canPush = (): boolean => 'serviceWorker' in navigator && 'PushManager' in window && 'Notification' in window

export async function browserSubscription(): Promise<PushSubscription | null> {
  const registration = await navigator.serviceWorker.getRegistration(pushScope)
  return registration?.scope.endsWith(pushScope) ? await registration.pushManager.getSubscription() : null
}

async function activeRegistration(): Promise<ServiceWorkerRegistration> {
  const registration = await navigator.serviceWorker.register(script, { scope: pushScope, updateViaCache: 'none' })
  const worker = registration.active ? null : (registration.installing ?? registration.waiting)
  while (worker && worker.state !== 'activated' && worker.state !== 'redundant')
    await new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }))
  return registration
}

/** Call it in response to a press, because browsers ask for the permission only then. */
export async function subscribeBrowser(publicKey: string): Promise<{ endpoint: string; p256dh: string; auth: string }> {
  if ((await Notification.requestPermission()) !== 'granted') throw new PushRefused('user')
  try {
    const { pushManager } = await activeRegistration()
    // An earlier subscription may be for another key, or already dead.
    await (await pushManager.getSubscription())?.unsubscribe()
    const subscription = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: publicKey })
    const { p256dh = '', auth = '' } = subscription.toJSON().keys ?? {}
    return { endpoint: subscription.endpoint, p256dh, auth }
  } catch (cause) {
    throw new PushRefused('browser', { cause })
  }
}
