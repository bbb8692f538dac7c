import { expect, it } from 'vitest'
import { fakeClock, testScheduler } from '../../../tests/kit/clock.ts'
import { DAY } from '../../contract/durations.ts'
import type { MailInbox, MailNetwork } from '../../ports/mail.ts'
import { createLink } from './link.ts'

it('logs in again every week while its connection lasts', async () => {
  const clock = fakeClock(0)
  const { scheduler: tasks, advance } = testScheduler(clock)
  const logins: number[] = []
  const openInbox: MailNetwork['openInbox'] = async (_login, { onClose }) => {
    logins.push(Math.floor(clock.now() / DAY))
    return { close: onClose } as MailInbox
  }
  const notebook = { notes: { avoided: {}, failingSince: {}, bounces: [], usage: { day: 0, mails: 0, bytes: 0 } }, changed() {} }
  const mailbox = { host: 'relay.example', address: 'abcdefghi@relay.example', password: '', accountKey: '', retired: null }
  const link = createLink({ clock }, mailbox, {
    network: { openInbox } as MailNetwork,
    notebook,
    tasks,
    onMail() {},
    onChange() {},
  })
  for (let hours = 0; hours < 22 * 24; hours++) {
    await tasks.idle()
    advance(DAY / 24)
  }
  expect([logins, link.status().state]).toEqual([[0, 7, 14, 21], 'connected'])
})
