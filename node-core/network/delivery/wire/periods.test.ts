import { randomBytes } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { stranger } from '../../../../tests/kit/social/strangers.ts'
import { DAY } from '../../../contract/durations.ts'
import { parseCard } from './card.ts'
import { CLOCK_SKEW_MS } from './encoding.ts'
import { MAX_ENVELOPE_AGE_MS, sealEnvelope } from './envelope.ts'
import { deletionTimeOf, keyAt, PUBLISHED_PERIODS, periodOf } from './periods.ts'

const periodsAt = (time: number) => ({ first: periodOf(time), keys: new Uint8Array(randomBytes(32 * PUBLISHED_PERIODS)) })
const anyTime = fc.integer({ min: 2 ** 40, max: 2 ** 41 })
const payload = { id: 'a', type: 'test', time: 1, body: new Uint8Array() }

it('deletes a key after its envelopes have expired, and within 61 days of their date', async () => {
  await fc.assert(
    fc.property(anyTime, (time) => {
      const age = deletionTimeOf(periodOf(time)) - time
      return age > MAX_ENVELOPE_AGE_MS + CLOCK_SKEW_MS && age <= 61 * DAY
    }),
    { seed: 1 },
  )
})

it('has a key for 180 days after a card was made, and none after 210', async () => {
  await fc.assert(
    fc.property(anyTime, (time) => {
      const periods = periodsAt(time)
      return keyAt(periods, time + 180 * DAY) !== undefined && keyAt(periods, time + 210 * DAY) === undefined
    }),
    { seed: 1 },
  )
})

it('uses the first key, not the lasting one, when the sender’s clock is behind', () => {
  const periods = periodsAt(Date.now())
  expect(keyAt(periods, Date.now() - 400 * DAY)?.key).toEqual(periods.keys.subarray(0, 32))
})

it('fails instead of using the lasting key when a period key is unusable', async () => {
  const to = parseCard(stranger({ periods: { first: periodOf(Date.now()), keys: new Uint8Array(32) } }).card.bytes)
  await expect(sealEnvelope(stranger(), to, payload, Date.now())).rejects.toMatchObject({ code: 'bad-request' })
})

it('adds at most 400 bytes to an envelope', async () => {
  const now = Date.now()
  const sizeWith = async (fields: object) => (await sealEnvelope(stranger(fields), stranger(fields).card, payload, now)).length
  expect((await sizeWith({ periods: periodsAt(now) })) - (await sizeWith({}))).toBeLessThanOrEqual(400)
})
