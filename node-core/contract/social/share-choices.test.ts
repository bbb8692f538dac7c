import { expect, it } from 'vitest'
import { isIncluded } from './share-choices.ts'

it.each([
  ['a document in a message to a tool', { role: 'assistant', kind: 'artifact', folded: true }, true],
  ['a document that a tool returned', { role: 'tool', kind: 'artifact', folded: true }, true],
  ['a generated image', { role: 'tool', kind: 'attachment', file: { kind: 'image' }, writtenBy: 'model' }, true],
  ['any other image of a tool', { role: 'tool', kind: 'attachment', file: { kind: 'image' } }, false],
  ['a document in a hidden message', { role: 'assistant', kind: 'artifact', hidden: true }, false],
  ['a document in a system prompt', { role: 'system', kind: 'artifact' }, false],
  ['reasoning', { role: 'assistant', kind: 'reasoning' }, false],
  ['a tool’s notice', { role: 'tool', kind: 'paragraph' }, false],
  ['a subagent’s words', { role: 'assistant', kind: 'paragraph', folded: true }, false],
])('decides by kind whether a default share holds %s', (_, unit, shared) => {
  expect(isIncluded(unit as never, unit as never, {})).toBe(shared)
})
