import { expect, it } from 'vitest'
import { fakeClock } from '../../../tests/kit/clock.ts'
import { encrypt } from '../../adapters/mail/openpgp.ts'
import type { MailNetwork } from '../../ports/mail.ts'
import type { Link } from './link.ts'
import { createUploader } from './uploader.ts'

it('gives up the uploads that wait for a relay’s rate limit when the mail route stops', async () => {
  const stopping = new AbortController()
  const waiting = Promise.withResolvers<void>()
  let sent = 0
  const relay: Partial<Link> = {
    inbox: () => undefined,
    waitFor(size) {
      if (size > 0) waiting.resolve()
      return 20_000
    },
    async send() {
      sent++
      return []
    },
  }
  const { upload } = createUploader(
    { clock: fakeClock() },
    {
      network: { encrypt } as MailNetwork,
      notebook: { notes: { usage: { day: 0, mails: 0, bytes: 0 }, failingSince: {}, avoided: {}, bounces: [] }, changed() {} },
      links: () => [relay as Link],
      dailyBytes: Infinity,
      tasks: { later() {}, signal: stopping.signal },
      onRefused: async () => {},
    },
  )
  const to = [{ key: new Uint8Array(32).fill(9), addresses: ['bo@relay.example'] }]
  const uploads = [1, 2].map((n) => upload(to, [{ kind: 'envelope', bytes: Uint8Array.of(n) }], new AbortController().signal))
  await waiting.promise
  stopping.abort()
  await Promise.all(uploads.map((one) => expect(one).rejects.toMatchObject({ code: 'peer-unreachable' })))
  expect(sent).toBe(0)
})
