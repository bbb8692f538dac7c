/** A user with friends gets either the library or the feed at the start, without loading the other. */
import { afterAll, expect, it } from 'vitest'
import { openApp, shows } from '../kit/dom/app.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { follow, publish } from '../kit/social/feed.ts'

const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
afterAll(() => Promise.all([ada.close(), bo.close()]))
await follow(ada, bo)
await ada.call('library.capture', { title: 'Seed list', text: 'Beans and fennel' })
await ada.call('notifications.read', { until: Date.now() })
const ofLibrary = /archived=false|v1\/stars/
const preferences = { hadFriends: true }

async function requestsOfStart(failing?: RegExp): Promise<string> {
  const routes: string[] = []
  function intercept(route: string, send: () => Promise<Response>): Promise<Response> {
    routes.push(route)
    return failing?.test(route) ? Promise.resolve(Response.json({ code: 'forbidden' }, { status: 403 })) : send()
  }
  await openApp(ada, '/', { preferences, intercept })
  return routes.join('\n')
}

it('opens the library if there is no news', async () => {
  const requests = await requestsOfStart()
  await shows('Seed list')
  expect(requests).toMatch(ofLibrary)
  expect(location.pathname).toBe('/')
})

it('opens the library if the news cannot be read', async () => {
  expect(await requestsOfStart(/unread|notifications/)).toMatch(/unread/)
  await shows('Seed list')
})

it('opens the feed without reading the library if there is news', async () => {
  await publish(bo, 'The beans are up')
  await settled(ada, bo)
  const requests = await requestsOfStart()
  await shows('The beans are up')
  expect(location.pathname).toBe('/feed')
  expect(requests).not.toMatch(ofLibrary)
})
