import { expect, it } from 'vitest'
import { withAddress } from './link-history.ts'

const [first, second] = ['https://first.example.org', 'https://second.example.org']
/** The index of each address is its time. */
const lostAt = (...urls: (string | undefined)[]) =>
  urls.reduce<ReturnType<typeof withAddress>>((history, url, now) => withAddress(history, url, now), undefined)?.lostAt

it('counts no link as lost for the first address, or when the same address returns', () => {
  expect(lostAt(undefined, first)).toBeUndefined()
  expect(lostAt(first, undefined, first)).toBeUndefined()
})

it('dates the loss of links to the end of the old address, not to the start of the new one', () => {
  expect(lostAt(first, undefined, undefined, second)).toBe(1)
  expect(lostAt(first, first, second)).toBe(2)
  expect(lostAt(first, second, undefined, second)).toBe(1)
})
