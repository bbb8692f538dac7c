import { expect, it } from 'vitest'
import { type InstallationFacts, parseUpdateFeed, updatedByOf } from './installation.ts'

const image: InstallationFacts = {
  packaged: true,
  platform: 'linux',
  environment: { APPIMAGE: '/home/a/VIVIM.AppImage' },
  store: false,
  keyed: true,
}

it('enables self-update only for a packaged AppImage, macOS or installed Windows build that has an update signing key', () => {
  expect(updatedByOf(image)).toBe('app')
  expect(updatedByOf({ ...image, platform: 'darwin', environment: {} })).toBe('app')
  expect(updatedByOf({ ...image, platform: 'win32', environment: {} })).toBe('app')
  expect(updatedByOf({ ...image, keyed: false })).toBe('keyless')
  expect(updatedByOf({ ...image, packaged: false })).toBe('source')
  // Distribution packages such as deb and rpm.
  expect(updatedByOf({ ...image, environment: {} })).toBe('system')
  for (const name of ['SNAP', 'FLATPAK_ID'])
    expect(updatedByOf({ ...image, environment: { ...image.environment, [name]: 'x' } })).toBe('system')
  expect(updatedByOf({ ...image, platform: 'darwin', store: true })).toBe('system')
  expect(updatedByOf({ ...image, platform: 'win32', environment: { PORTABLE_EXECUTABLE_DIR: 'D:\\' } })).toBe('portable')
})

it('reads the update URL and signing key from package.json, and returns neither when the URL is not HTTPS', () => {
  const updates = { url: 'https://updates.example/', key: 'k' }
  expect(parseUpdateFeed(JSON.stringify({ name: 'x', updates }))).toEqual(updates)
  for (const text of [
    '{}',
    '',
    'x',
    JSON.stringify({ updates: { ...updates, url: 'http://updates.example/' } }),
    '{"updates":{"url":"https://a.example/"}}',
  ])
    expect(parseUpdateFeed(text)).toBeUndefined()
})

it('sends an installation that cannot update itself to the site, unless a store updates it', () => {
  const built = { ...image, hasSite: true }
  expect(updatedByOf(built)).toBe('app')
  expect(updatedByOf({ ...built, platform: 'darwin', environment: {}, keyed: false })).toBe('download')
  expect(updatedByOf({ ...built, environment: {} })).toBe('download')
  expect(updatedByOf({ ...built, environment: { SNAP: 'x' } })).toBe('system')
})
