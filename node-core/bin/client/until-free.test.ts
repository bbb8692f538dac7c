import { expect, it } from 'vitest'
import { VivimError } from '../../contract/errors.ts'
import { untilFree } from './until-free.ts'

const busy = new VivimError('too-many-requests', 'A token can upload 10 files at once. Try again in 1 min.')

it.each([
  ['repeats until the node is free', [busy, new VivimError('unavailable')], 'sent', [1000, 2000]],
  ['gives up when the time is used up', Array(9).fill(busy), 'too-many-requests', [1000, 2000, 4000, 8000, 15_000, 15_000]],
  ['gives up at once if the node names a longer wait', [new VivimError(busy.code, 'Try again in 40 min.')], busy.code, []],
  ['tries an unreachable node three times', Array(9).fill(new VivimError('peer-unreachable')), 'peer-unreachable', [1000, 2000]],
  ['does not repeat a refused file', [new VivimError('import-damaged')], 'import-damaged', []],
])('%s', async (_, refusals, outcome, delays) => {
  const waits: number[] = []
  const send = () => (refusals[waits.length] ? Promise.reject(refusals[waits.length]) : Promise.resolve('sent'))
  const result = await untilFree(send, { milliseconds: 45_000, wait: async (delay) => void waits.push(delay) }).catch(
    ({ code }) => code,
  )
  expect([result, waits]).toEqual([outcome, delays])
})
