import { describe, expect, it } from 'vitest'
import { fileFor } from './files.ts'

const origin = 'https://node.example'
const files = new Set(['/index.html', '/assets/index-1.js', '/icon.svg'])
const asked = (path: string, mode = 'navigate', method = 'GET') => fileFor({ method, mode, url: origin + path }, origin, files)

describe('the service worker’s file lookup', () => {
  it('returns /index.html for the URL of an app screen, such as /search', () => {
    for (const path of ['/', '/c/abc?unit=x', '/search', '/settings/offline', '/import/x', '/help#keys'])
      expect(asked(path), path).toBe('/index.html')
  })

  it('returns a requested asset’s path when the asset is part of the build, and undefined otherwise', () => {
    expect(asked('/assets/index-1.js', 'cors')).toBe('/assets/index-1.js')
    expect(asked('/icon.svg', 'no-cors')).toBe('/icon.svg')
    expect(asked('/assets/gone.js', 'cors')).toBeUndefined()
  })

  it('returns undefined for URLs that the node must answer, such as /api/v1/sync', () => {
    for (const path of ['/api/v1/conversations', '/api/v1/sync', '/.well-known/did.json', '/actor/x/did.json', '/metrics']) {
      expect(asked(path), path).toBeUndefined()
      expect(asked(path, 'cors'), path).toBeUndefined()
    }
    expect(asked('/artifact-live.html')).toBeUndefined()
  })

  it('returns undefined for a POST request or a request to another origin', () => {
    expect(asked('/icon.svg', 'cors', 'POST')).toBeUndefined()
    expect(fileFor({ method: 'GET', mode: 'cors', url: 'https://other.example/icon.svg' }, origin, files)).toBeUndefined()
  })
})
