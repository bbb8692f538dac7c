import { describe, expect, it } from 'vitest'
import { pageHeadersOf } from '../../node-core/contract/http/page-policy.ts'
import {
  headersOf,
  headersWithProbe,
  isPermissionAllowed,
  mayNavigate,
  mayNavigateFrame,
  mayOpenOutside,
  mediaTypeOf,
  routeOf,
} from './policy.ts'

describe('the app window’s security policy', () => {
  it('allows navigation to the app’s own screens, but not to its API, its assets or any other URL', () => {
    expect(mayNavigate('app://vivim/')).toBe(true)
    expect(mayNavigate('app://vivim/conversations/1')).toBe(true)
    for (const url of [
      'app://vivim/api/v1/blobs/x',
      'app://vivim/artifact-live.html',
      'app://vivim/assets/index-B1x.js',
      'app://other/',
      'app://vivim.example/',
      'app://vivim:1/',
      'https://vivim/',
      'file:///etc/passwd',
      'javascript:alert(1)',
      'data:text/html,x',
      'about:blank',
      '',
      'vivim',
    ]) {
      expect(mayNavigate(url), url).toBe(false)
    }
  })

  it('grants the app’s main page permissions such as fullscreen but not geolocation, and grants none to embedded frames', () => {
    expect(isPermissionAllowed('clipboard-sanitized-write', 'app://vivim/', true)).toBe(true)
    expect(isPermissionAllowed('fullscreen', 'app://vivim/c/1', true)).toBe(true)
    expect(isPermissionAllowed('media', 'app://vivim/people', true, { mediaTypes: ['audio'] })).toBe(true)
    expect(isPermissionAllowed('media', 'app://vivim/people', true, { mediaTypes: [] })).toBe(false)
    expect(isPermissionAllowed('media', 'app://vivim/artifact-live.html', false)).toBe(false)
    expect(isPermissionAllowed('media', 'https://example.org/', true)).toBe(false)
    for (const permission of [
      'display-capture',
      'geolocation',
      'notifications',
      'clipboard-read',
      'openExternal',
      'fileSystem',
      'hid',
      'unknown',
    ])
      expect(isPermissionAllowed(permission, 'app://vivim/', true), permission).toBe(false)
    expect(isPermissionAllowed('fullscreen', 'app://vivim/artifact-live.html', false)).toBe(false)
    for (const url of ['https://example.org/', 'null/', '', 'app://other/'])
      expect(isPermissionAllowed('fullscreen', url, true), url).toBe(false)
  })

  it('allows http, https and mailto links to open in another app, but not file:, javascript: or other links', () => {
    for (const url of ['https://example.org/a?b#c', 'http://example.org', 'mailto:a@example.org'])
      expect(mayOpenOutside(url), url).toBe(true)
    for (const url of [
      'file:///bin/sh',
      'smb://host/share',
      'ms-msdt:/id',
      'javascript:alert(1)',
      'vbscript:x',
      'app://vivim/',
      'ssh://host',
      'data:,x',
      'https://user:password@example.org',
      'C:\\Windows\\system32\\calc.exe',
      '-x',
      '',
    ]) {
      expect(mayOpenOutside(url), url).toBe(false)
    }
  })

  it('routes app:// requests under /api to the node, and other paths to the UI’s static files', () => {
    expect(routeOf('app://vivim/')).toEqual({ to: 'page', path: 'index.html' })
    expect(routeOf('app://vivim/c/01J9?unit=2')).toEqual({ to: 'page', path: 'index.html' })
    expect(routeOf('app://vivim/assets/index-B1x.js?v=1')).toEqual({ to: 'page', path: 'assets/index-B1x.js' })
    expect(routeOf('app://vivim/api/v1/account?x=1')).toEqual({ to: 'node', target: '/api/v1/account?x=1' })
    expect(routeOf('app://vivim/api/../assets/a.js')).toEqual({ to: 'page', path: 'assets/a.js' })
  })

  it('serves no file from outside the UI’s static folder when a URL contains a path traversal such as “..%2f”', () => {
    for (const path of [
      '..%2f..%2fetc/passwd',
      '%2e%2e/secret%00.js',
      '.env',
      'a//b',
      'a\\..\\b.js',
      'assets/.hidden',
      'a/%2e%2e%2fb',
      'é.js',
    ]) {
      expect(routeOf(`app://vivim/${path}`), path).not.toMatchObject({ path: expect.stringMatching(/\.\.|\0|\\|^\.|\/\./) })
    }
    expect(routeOf('app://elsewhere/index.html')).toEqual({ to: 'nowhere' })
    expect(routeOf('app://vivim/..%2fmain%2fmain.js')).toEqual({ to: 'nowhere' })
  })

  it('sets a Content-Security-Policy header that forbids inline scripts, eval and connections to other origins', () => {
    for (const path of ['index.html', 'assets/index-B1x.js', 'artifact-other.html']) {
      const policy = headersOf(path)['content-security-policy']
      expect(policy).toContain("default-src 'none'")
      expect(policy).not.toMatch(/unsafe|https?:|\*/)
    }
  })

  it('serves the frames for AI-generated HTML with a sandbox policy that blocks network access', () => {
    for (const path of ['artifact-still.html', 'artifact-live.html']) {
      const headers = headersOf(path)
      expect(headers['content-security-policy']).toMatch(/^sandbox allow-scripts; default-src 'none'/)
      expect(headers['content-security-policy']).toContain("frame-ancestors 'self'")
      expect(headers['connection-allowlist']).toBe('()')
      expect(headers).toMatchObject(pageHeadersOf(`/${path}`))
    }
    expect(headersOf('artifact-still.html')['content-security-policy']).not.toMatch(/script-src[^;]*unsafe/)
  })

  it('serves .html files as text/html, and assigns no media type to .map files or files without an extension', () => {
    expect(mediaTypeOf('index.html')).toMatch(/^text\/html/)
    expect(mediaTypeOf('assets/a.map')).toBeUndefined()
    expect(mediaTypeOf('noextension')).toBeUndefined()
  })
})

it('lets only the UI and its check frame reach the network probe', () => {
  const probe = 'http://127.0.0.1:1234'
  for (const path of ['index.html', 'artifact-check.html'])
    expect(headersWithProbe(path, probe)['content-security-policy']).toContain(`connect-src 'self' ${probe};`)
  for (const path of ['artifact-live.html', 'artifact-still.html', 'service-worker.js'])
    expect(headersWithProbe(path, probe)).toEqual(headersOf(path))
})

it('lets a frame load the pages for artifacts, but not the API or the UI', () => {
  for (const path of ['artifact-live.html', 'artifact-check.html#probe'])
    expect(mayNavigateFrame(`app://vivim/${path}`)).toBe(true)
  for (const url of ['app://vivim/api/v1/conversations', 'app://vivim/', 'https://example.org/artifact-live.html'])
    expect(mayNavigateFrame(url)).toBe(false)
})
