import { expect, it } from 'vitest'
import { whyNoWindow } from '../../resources/scripts/start.mjs'

it.each([
  [{}, 'linux', 1000, /no display/],
  [{ DISPLAY: ':0' }, 'linux', 0, /root/],
  [{ SSH_CONNECTION: '1' }, 'darwin', 501, /SSH/],
] as const)('“npm start” says why it opens no window, with the variables %o on %s', (env, platform, user, reason) => {
  expect(whyNoWindow(env, platform, user)).toMatch(reason)
})

it('“npm start” opens a window on a desktop', () => {
  expect([whyNoWindow({ WAYLAND_DISPLAY: 'wayland-0' }, 'linux', 1000), whyNoWindow({}, 'win32', undefined)]).toEqual([
    undefined,
    undefined,
  ])
})
