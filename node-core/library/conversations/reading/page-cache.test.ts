import { describe, expect, it } from 'vitest'
import { createPageCache, type PageCache } from './page-cache.ts'

const text = (n: number): string => JSON.stringify({ page: n, text: `${n} words and ünïcödé `.repeat(50) })
const shown = (cache: PageCache, key: string): string | undefined => {
  const page = cache.get(key)
  return page && Buffer.from(page.body.json).toString()
}
const facts = (version = 1) => ({ generation: 1, version, etag: `${version}` })
const room = Buffer.byteLength(text(100)) * 60

async function filled(from: number, to: number): Promise<PageCache> {
  const cache = createPageCache(room)
  for (let n = from; n < to; n++) {
    expect(Buffer.from(cache.set(String(n), facts(), text(n)).body.json).toString()).toBe(text(n))
    await cache.settled()
  }
  return cache
}

describe('the cache of conversation API responses', () => {
  it('returns each stored response unchanged on repeated reads', async () => {
    const cache = await filled(100, 140)
    for (let round = 0; round < 20; round++) for (let n = 100; n < 140; n++) expect(shown(cache, String(n))).toBe(text(n))
    expect(cache.get('100')?.body.etag).toBe('1')
  })

  it('returns a frequently read response without decompressing it again', async () => {
    const cache = await filled(100, 110)
    for (let n = 0; n < 8; n++) cache.get('105')
    expect(cache.get('105')?.body.json).toBe(cache.get('105')?.body.json)
    expect(cache.get('104')?.body.json).not.toBe(cache.get('104')?.body.json)
  })

  it('evicts the oldest response when the cache is full', async () => {
    const cache = await filled(100, 900)
    expect(shown(cache, '100')).toBeUndefined()
    expect(shown(cache, '899')).toBe(text(899))
  })

  it('holds more than 120 similar responses, by compressing them, in the space of 60 uncompressed responses', async () => {
    const cache = await filled(100, 900)
    const kept = Array.from({ length: 800 }, (_, n) => n + 100).filter((n) => shown(cache, String(n)) === text(n))
    expect(kept.length).toBeGreaterThan(120)
    expect(kept.at(-1)).toBe(899)
  })

  it('returns the updated metadata on later reads after a cached response’s metadata is changed', async () => {
    const cache = await filled(100, 110)
    const page = cache.get('105')
    if (page) page.about.generation = 7
    for (let n = 0; n < 20; n++) expect(cache.get('105')?.about.generation).toBe(7)
  })

  it('never returns an overwritten response, even while its replacement is still being compressed', async () => {
    const cache = await filled(100, 110)
    for (let n = 0; n < 8; n++) cache.get('105')
    cache.set('105', facts(2), text(2))
    cache.set('105', facts(3), text(3))
    expect([undefined, 3]).toContain(cache.get('105')?.about.version)
    await cache.settled()
    for (let n = 0; n < 20; n++) expect([cache.get('105')?.about.version, shown(cache, '105')]).toEqual([3, text(3)])
  })

  it('caches the first response but not the last when 100 responses are added faster than they can be compressed', async () => {
    const cache = createPageCache(room)
    for (let n = 100; n < 200; n++) cache.set(String(n), facts(), text(n))
    await cache.settled()
    expect(shown(cache, '100')).toBe(text(100))
    expect(shown(cache, '199')).toBeUndefined()
  })
})
