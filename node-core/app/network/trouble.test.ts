import { expect, it } from 'vitest'
import { troubleOf } from './trouble.ts'

it.each([
  ['the relay answers', { relay: true, others: [false] }, null],
  ['nothing has been tried', {}, null],
  ['the computer has no address', { hasNetwork: false, relay: false }, 'no-network'],
  ['the relay fails while a peer answers', { relay: false, others: [true, false] }, 'relay-down'],
  ['the relay fails while the tunnel answers', { relay: false, tunnel: 'answers' }, 'relay-down'],
  ['the relay and the tunnel are both silent', { relay: false, tunnel: 'silent' }, 'no-internet'],
  ['no public peer answers', { others: [false] }, 'no-internet'],
  ['the relay fails and there is nothing to compare it with', { relay: false, tunnel: 'failed' }, 'nothing-answers'],
  ['only the tunnel fails', { relay: true, tunnel: 'silent' }, 'address-down'],
] as const)('names the side of the trouble when %s', (_, facts, trouble) => {
  expect(troubleOf({ hasNetwork: true, relay: undefined, others: [undefined], tunnel: 'off', ...facts })).toBe(trouble)
})
