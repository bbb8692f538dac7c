import { expect, it } from 'vitest'
import { fakeClock } from '../../../tests/kit/clock.ts'
import { VivimError } from '../../contract/errors.ts'
import { createOperations } from './operations.ts'

it('counts all 51 failed sign-ins in a metric, but logs at most ten failures a minute', async () => {
  const clock = fakeClock()
  const operations = createOperations(clock)
  const lines: object[] = []
  operations.logTo({ info: () => {}, error: (fields) => lines.push(fields) })
  const fail = () => operations.failed('sign-in', new VivimError('forbidden', 'private detail'))
  for (let n = 0; n < 50; n++) fail()
  clock.advance(60_000)
  fail()
  expect(lines).toEqual(Array(11).fill({ operation: 'sign-in', code: 'forbidden' }))
  expect((await operations.counter.get()).values).toMatchObject([{ value: 51 }])
})

it('logs one line for each finished sign-up, import and backup, and none for a sign-in or sync', () => {
  const operations = createOperations(fakeClock())
  const lines: unknown[] = []
  operations.logTo({ info: (...line) => lines.push(line), error: () => {} })
  for (const operation of ['sign-up', 'import', 'backup', 'sign-in', 'sync'] as const) operations.succeeded(operation)
  expect(lines).toEqual(['sign-up', 'import', 'backup'].map((operation) => [{ operation }, `${operation} finished`]))
})
