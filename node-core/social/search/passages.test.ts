import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { textOf } from '../../contract/social/post.ts'
import { passagesOf, SEPARATOR, searchable } from './passages.ts'

const text = fc.oneof(fc.string(), fc.constantFrom(' \n', '{"a":"b\\nc\\\\t"}', 'long '.repeat(900)))
const unit = fc.record({
  role: fc.constantFrom('user', 'assistant'),
  kind: fc.constantFrom('prose', 'tool-call', 'tool-result'),
  first: fc.boolean(),
  text,
})

it('gives each passage its place in the post’s whole text', async () => {
  await fc.assert(
    fc.property(fc.record({ title: text, comment: text, units: fc.array(unit) }), (content) => {
      const [whole, passages] = [textOf({ ...content, attachments: [] }), passagesOf(content)]
      expect(passages.map((one) => one.text).join(SEPARATOR)).toBe(whole)
      for (const one of passages) expect(whole.slice(one.start, one.start + searchable(one, one.text).length)).toBe(one.text)
    }),
  )
})
