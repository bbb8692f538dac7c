import { expect, it } from 'vitest'
import { score, scoreChats } from '../../../tests/kit/redaction/corpus.ts'

it.each([
  ['secrets.txt', 300],
  ['look-alikes.txt', 200],
])('redacts secrets, and nothing else, in at least 97% of the samples in the corpus file %s', async (file, least) => {
  const { total, failed } = await score(file, 1)
  expect(total).toBeGreaterThanOrEqual(least)
  expect(failed.length / total, failed.join('\n')).toBeLessThanOrEqual(0.03)
})

it.each([
  ['everyday.txt', 100],
  ['everyday-look-alikes.txt', 35],
])('finds personal details, and nothing else, in at least 97% of the samples in the corpus file %s', async (file, least) => {
  const { total, failed } = await scoreChats(file, 1)
  expect(total).toBeGreaterThanOrEqual(least)
  expect(failed.length / total, failed.join('\n')).toBeLessThanOrEqual(0.03)
})
