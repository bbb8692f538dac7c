import { expect, it } from 'vitest'
import { forwardingOf } from './forward.ts'

it.each([
  ['search beans', 'repeatable'],
  ['status --json', 'repeatable'],
  ['feed --tag beans', 'once'],
  ['reply delete ID', 'once'],
  ['message send bo Hello', 'once'],
  ['message send bo --file plan.pdf', undefined],
  ['message send bo --share=ID', undefined],
  ['message save ID', undefined],
  ['note ID -', undefined],
  ['share ID', undefined],
])('forwards “vivim %s” as %s', (line, expected) => {
  expect(forwardingOf(line.split(' '))).toBe(expected)
})
