/** Quitting the desktop app while more mails wait than a relay takes in a few seconds. */
import { expect, it, type TestContext } from 'vitest'
import { inviteLink } from '../../node-core/network/delivery/wire/card.ts'
import { launchApp } from '../electron/launch-app.ts'
import { absentPeople } from '../kit/mail/absent-people.ts'
import { soon } from '../kit/mail/nodes.ts'
import { mailAuthority, mailRelay } from '../kit/mail/relay.ts'
import { requires } from '../kit/requires.ts'

const PEOPLE = 45

async function quitWhileSending(context: TestContext) {
  for (const requirement of ['desktop', 'mail'] as const) await requires(context, requirement)
  const cleanup = new AsyncDisposableStack()
  context.onTestFinished(() => cleanup.disposeAsync())
  const relay = cleanup.use(await mailRelay())
  const environment = {
    NODE_EXTRA_CA_CERTS: (await mailAuthority()).file,
    VIVIM_DEFAULT_MAIL_RELAYS: relay.name,
    VIVIM_MAIL: 'true',
    VIVIM_ALLOW_LOOPBACK_PEERS: 'true',
  }
  const app = cleanup.use(await launchApp({ environment }))
  const page = await app.firstWindow()
  const call = (method: string, path: string, body?: object) =>
    page.evaluate(
      async ({ path, ...request }) => {
        const response = await fetch(`/api/v1/${path}`, { ...request, headers: { 'content-type': 'application/json' } })
        if (!response.ok) throw new Error(await response.text())
        return await response.json()
      },
      { method, path, body: JSON.stringify(body) },
    )
  await call('POST', 'profile', { handle: 'ada' })
  await soon(() => call('GET', 'mail')).toMatchObject({ state: 'ready' })
  const people = absentPeople(relay, PEOPLE)
  await Promise.all(people.map(({ bytes }) => call('POST', 'people/follow', { who: inviteLink(bytes) })))
  const ended = app.quit()
  await soon(() => app.drive.dialogs()).toMatchObject([
    { options: { message: expect.stringMatching(/^Messages not sent yet: \d+$/), buttons: ['Finish sending', 'Quit now'] } },
  ])
  const mailed = (): number => people.filter(({ address }) => relay.submitted.some(({ to }) => to.includes(address))).length
  return { app, ended, mailed }
}

it('quits once every mail has left, if the user chooses to finish sending', { timeout: 240_000 }, async (context) => {
  const { app, ended, mailed } = await quitWhileSending(context)
  await app.drive.answerDialog({ response: 0 })
  expect([await ended, mailed()]).toEqual([0, PEOPLE])
})

it('leaves the remaining mails for the next start, if the user chooses to quit now', { timeout: 240_000 }, async (context) => {
  const { app, ended, mailed } = await quitWhileSending(context)
  await app.drive.answerDialog({ response: 1 })
  expect(await ended).toBe(0)
  expect(mailed()).toBeLessThan(PEOPLE)
})
