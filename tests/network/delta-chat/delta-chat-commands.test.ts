/** The commands for a friend on Delta Chat, on a running node. The phone is Delta Chat's real core. */
import { expect, it } from 'vitest'
import { befriendPhone, deltaChatPhone } from '../../kit/mail/delta-chat.ts'
import { connectedToMail, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { atTerminal } from '../../kit/nodes/terminal.ts'
import { requires } from '../../kit/requires.ts'

it('follows a friend through revoked devices, a new invite and a closed relay', async (test) => {
  for (const requirement of ['delta-chat', 'terminal'] as const) await requires(test, requirement)
  await using relay = await mailRelay()
  relay.rules.rate.burst = 100
  await using ada = await userOn(await mailMachine([relay]), 'ada', undefined, { mail: true })
  await using phone = await deltaChatPhone('Bea', relay)
  const { machine } = ada
  await connectedToMail(ada, 1)
  const { friend } = await befriendPhone(ada, phone)
  const status = () => ada.call('delta-chat.status', {})
  async function expectChatWorks(comment: string): Promise<void> {
    await ada.call('shares.create', { comment, policy: { people: [friend] } })
    await phone.gets(comment)
  }
  for (const name of ['sold', 'stolen'])
    await (await socialNode({ prepare: pairedWith({ url: ada.origin, call: ada.call }, { name, kind: 'desktop' }) })).close()

  const { screen } = await atTerminal(machine.line(['device', 'revoke', 'sold']), machine.environment, [
    ['[y/N]', 'y'],
    ['lost or stolen', 'n'],
  ])
  expect(screen).not.toContain('Delta Chat have ended')
  await expectChatWorks('Same chat')

  expect((await machine.done(['device', 'revoke', 'stolen', '--yes'])).stderr).toContain('Delta Chat have ended')
  await soon(status).toMatchObject({ friends: [{ needsInvite: true }] })
  await phone.open((await machine.done(['delta-chat', 'friend', friend, '--invite', '--json'])).json().link)
  await soon(status).toMatchObject({ friends: [{ needsInvite: false }] })
  await expectChatWorks('New chat')

  expect((await machine.done(['doctor'])).stdout).not.toContain('Delta Chat')
  await relay.stop()
  await soon(status).toMatchObject({ addresses: [{ problem: 'unreachable' }] })
  expect((await machine.done(['doctor'])).stdout).toContain('!!  Your address for Delta Chat')
  expect((await machine.vivim(['doctor', 'network'])).stdout).toContain('your address for Delta Chat')
})
