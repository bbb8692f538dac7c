import { expect, it } from 'vitest'
import { fakeClock } from '../../../tests/kit/clock.ts'
import { socialNode } from '../../../tests/kit/nodes/social-node.ts'
import { DAY, HOUR } from '../../contract/durations.ts'
import { MailError } from '../../ports/mail.ts'
import { createProvision } from './provision.ts'

it('asks three relays an hour with a password of 23 characters, and leaves those that refuse alone for a week', async () => {
  await using node = await socialNode({ handle: 'ada' })
  const clock = fakeClock()
  const asked: string[] = []
  const provision = createProvision(
    { ...node.context, clock },
    {
      account: node.did,
      delivery: node.delivery,
      network: {
        async openInbox({ password }) {
          asked.push(password)
          throw new MailError('login-refused')
        },
      },
      notebook: { notes: { usage: { day: 0, mails: 0, bytes: 0 }, failingSince: {}, avoided: {}, bounces: [] }, changed() {} },
      candidates: () => ({ hosts: [...'abcde'].map((name) => `${name}.example`), named: false }),
      lossOf: () => undefined,
      retryLost: async () => {},
      onSetup() {},
      signal: new AbortController().signal,
    },
  )
  const totals = []
  for (const wait of [0, HOUR - 1, 1, 6 * DAY, DAY]) {
    clock.advance(wait)
    await provision()
    totals.push(asked.length)
  }
  expect(totals).toEqual([3, 3, 5, 5, 8])
  for (const password of asked) expect(password).toMatch(/^[a-z\d]{23}$/i)
})
