/** An account with several computers, beside released nodes. */
import { expect, it } from 'vitest'
import { connectedToMail, mailMachine, soon, trusting } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import type { Machine } from '../../kit/nodes/machine.ts'
import { followNode } from '../../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../../kit/nodes/released-node.ts'
import { requires } from '../../kit/requires.ts'
import { textsOn } from '../simulator/computer-world.ts'

it('chats with a friend on the release after switching to a current computer and to a released one', {
  timeout: 300_000,
}, async (context) => {
  for (const requirement of ['release', 'mail'] as const) await requires(context, requirement)
  await using relay = await mailRelay()
  // That address cannot be reached, so friends have only mail.
  const settings = { mail: true, publicUrl: 'https://127.0.0.1:1' }
  await using friend = await userOn(await trusting([relay], await releasedMachine()), 'bo', undefined, settings)
  await using desktop = await userOn(await mailMachine([relay]), 'ada', undefined, settings)
  for (const node of [friend, desktop]) await connectedToMail(node, 1)
  await friend.call('people.follow', { who: await desktop.invite() })
  await desktop.call('people.follow', { who: await friend.invite() })
  const { id: chat } = await friend.call('chats.open', { who: desktop.did })
  const written: string[] = []
  async function talkFrom(computer: ProcessNode): Promise<void> {
    await computer.call('delivery.set-home', {})
    await computer.call('chats.open', { who: friend.did })
    for (const { call } of [computer, friend])
      written.push((await call('chats.send', { chat, text: `Message ${written.length}` })).text)
    for (const node of [computer, friend]) await soon(() => textsOn(node)).toEqual(written)
  }
  async function addComputer(machine: Machine): Promise<ProcessNode> {
    await followNode(machine, desktop.machine, desktop.origin)
    return await userOn(machine, 'ada', undefined, settings)
  }
  await talkFrom(desktop)

  await using laptop = await addComputer(await mailMachine([relay]))
  await connectedToMail(laptop, 1)
  await desktop.stop()
  await talkFrom(laptop)
  await laptop.stop()
  await desktop.start()
  await soon(() => textsOn(desktop)).toEqual(written)

  await using released = await addComputer(await trusting([relay], await releasedMachine()))
  await talkFrom(released)
  await soon(() => textsOn(desktop)).toEqual(written)
  await soon(async () => (await desktop.call('computers.list', {})).items).toHaveLength(2)
  const { items } = await desktop.call('computers.list', {})
  expect(items.filter(({ lastingKey }) => lastingKey)).toEqual([])

  await desktop.call('delivery.set-home', {})
  const { id: share } = await desktop.call('shares.create', { comment: 'Hello', policy: { people: [friend.did] } })
  await soon(async () => (await desktop.call('shares.get', { share })).delivery).toMatchObject({ state: 'delivered' })
})

it('stops using the lasting key for a computer that is upgraded from 0.8.0', { timeout: 300_000 }, async (context) => {
  for (const requirement of ['release', 'mail'] as const) await requires(context, requirement)
  await using relay = await mailRelay()
  const settings = { mail: true }
  await using desktop = await userOn(await mailMachine([relay]), 'ada', undefined, settings)
  await connectedToMail(desktop, 1)
  const old = await trusting([relay], await releasedMachine({}, releases['0.8.0']))
  await followNode(old, desktop.machine, desktop.origin)
  await using laptop = await userOn(old, 'ada', undefined, settings)
  const listed = async () => (await desktop.call('computers.list', {})).items
  await soon(listed).toMatchObject([{ lastingKey: true }])
  await laptop.stop()

  await using current = await mailMachine([relay])
  const upgradedAt = Date.now()
  await using _upgraded = await current.serve(['--allow-loopback-peers'], { data: old.data })
  const state = async () =>
    (await listed()).map(({ lastingKey, lastHeard }) => ({ lastingKey, isHeard: (lastHeard ?? 0) > upgradedAt }))
  await soon(state).toEqual([{ lastingKey: undefined, isHeard: true }])
})
