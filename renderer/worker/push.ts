/** Shows Web Push notifications, and opens the app when one is pressed. */
import { pushPayload } from '../../node-core/contract/api/social/push.ts'

function payloadOf(data: PushMessageData | null) {
  try {
    return pushPayload.parse(data?.json())
  } catch {
    // Browsers cancel a subscription whose pushes show nothing.
    return { title: 'VIVIM', body: '', path: '/notifications', tag: 'vivim' }
  }
}

export function handlePushes(self: ServiceWorkerGlobalScope): void {
  self.addEventListener('install', (event) => event.waitUntil(self.skipWaiting()))
  self.addEventListener('push', (event) => {
    const { title, body, path, tag } = payloadOf(event.data)
    // TypeScript has no type for `renotify`.
    const options = { body, tag, renotify: true, data: path }
    event.waitUntil(self.registration.showNotification(title, options))
  })
  self.addEventListener('notificationclick', (event) => {
    event.notification.close()
    const { href } = new URL(String(event.notification.data), self.location.origin)
    const windows = self.clients.matchAll({ type: 'window', includeUncontrolled: true })
    event.waitUntil(windows.then((all) => all.find(({ url }) => url === href)?.focus() ?? self.clients.openWindow(href)))
  })
}
