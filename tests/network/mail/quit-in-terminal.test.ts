/** Ctrl-C for `vivim serve` in a terminal, while more mails wait than a relay takes in a few seconds. */
import { expect, it, type TestContext } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { inviteLink } from '../../../node-core/network/delivery/wire/card.ts'
import { absentPeople } from '../../kit/mail/absent-people.ts'
import { connectedToMail, mailMachine } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { atTerminal } from '../../kit/nodes/terminal.ts'
import { requires } from '../../kit/requires.ts'

const PEOPLE = 30
const CTRL_C = '\x03'
const QUESTION = 'Press Ctrl-C again to stop now.'

async function quitWhileSending(context: TestContext, answer: string) {
  for (const requirement of ['mail', 'terminal'] as const) await requires(context, requirement)
  await using relay = await mailRelay()
  await using machine = await mailMachine([relay])
  const people = absentPeople(relay, PEOPLE)
  async function writeToAll(): Promise<string> {
    const node = socketClient(socketOf(machine), undefined)
    await node.call('profile.set', { handle: 'ada' })
    await connectedToMail(node, 1)
    await Promise.all(people.map(({ bytes }) => node.call('people.follow', { who: inviteLink(bytes) })))
    return CTRL_C
  }
  const ended = await atTerminal(
    machine.line(['serve', '--port', '0', '--allow-loopback-peers']),
    { ...machine.environment, VIVIM_MAIL: 'true' },
    [
      ['Ctrl-C stops it.', writeToAll],
      [QUESTION, answer],
    ],
  )
  return { ...ended, mailed: people.filter(({ address }) => relay.submitted.some(({ to }) => to.includes(address))).length }
}

it('stops once every mail has left, after one Ctrl-C', { timeout: 240_000 }, async (context) => {
  const { code, screen, mailed } = await quitWhileSending(context, '')
  expect([code, mailed]).toEqual([0, PEOPLE])
  expect(screen).toMatch(/Still sending \d+ messages\./)
  expect(screen).not.toContain('could not be sent')
})

it('stops at a second Ctrl-C', { timeout: 240_000 }, async (context) => {
  const { code, mailed } = await quitWhileSending(context, CTRL_C)
  expect(code).toBe(130)
  expect(mailed).toBeLessThan(PEOPLE)
})
