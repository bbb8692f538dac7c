import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { artifactScript, checkScript, pageHeadersOf, pagePolicy } from './page-policy.ts'

const sourceIn = (name: string): string => {
  const page = readFileSync(fileURLToPath(new URL(`../../../renderer/public/${name}`, import.meta.url)), 'utf8')
  const scripts = [...page.matchAll(/<script>(.*?)<\/script>/gs)]
  expect(scripts).toHaveLength(1)
  return scripts[0]?.[1] ?? ''
}
const scriptIn = (name: string): string => `sha256-${createHash('sha256').update(sourceIn(name)).digest('base64')}`

it('allows an embedded frame’s inline script by listing the script’s hash in the frame’s Content-Security-Policy', () => {
  expect(scriptIn('artifact-still.html')).toBe(artifactScript)
  expect(scriptIn('artifact-check.html')).toBe(checkScript)
  expect(pageHeadersOf('/artifact-still.html')['content-security-policy']).toContain(`script-src '${artifactScript}';`)
})

it('returns the main page’s Content-Security-Policy for every path that is not an embedded frame', () => {
  for (const path of ['/index.html', '/assets/a.js', '/artifact-live.html/', '/__proto__', '/constructor', '/toString'])
    expect(pageHeadersOf(path)['content-security-policy']).toBe(pagePolicy)
})

it.each([
  ['#http://127.0.0.1:1234', 'http://127.0.0.1:1234'],
  ['#/api/v1/account', '/healthz'],
  ['#http://127.0.0.1:1234/api/v1/account', '/healthz'],
])('lets the check frame with the fragment %s request only %s', (hash, address) => {
  const requested: string[] = []
  const fetch = async (url: string) => requested.push(url)
  runInNewContext(sourceIn('artifact-check.html'), { location: { hash }, fetch, parent: { postMessage() {} } })
  expect(requested).toEqual([address])
})
