import { expect, it } from 'vitest'
import { score } from '../../../tests/kit/redaction/corpus.ts'

it.each([
  ['secrets.txt', 300],
  ['look-alikes.txt', 200],
])('redacts secrets, and nothing else, in at least 97% of the samples in the corpus file %s', async (file, least) => {
  const { total, failed } = await score(file, 1)
  expect(total).toBeGreaterThanOrEqual(least)
  expect(failed.length / total, failed.join('\n')).toBeLessThanOrEqual(0.03)
})
