import { expect, it } from 'vitest'
import { recentMap } from './recent-map.ts'

it('evicts the least recently written entry when a new key is added to a full map', () => {
  const map = recentMap<number>(2)
  map.set('a', 1)
  map.set('b', 2)
  map.set('a', 3)
  map.set('c', 4)
  expect(['a', 'b', 'c'].map((key) => map.get(key))).toEqual([3, undefined, 4])
  expect(map.has('b')).toBe(false)
})
