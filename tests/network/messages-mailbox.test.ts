import { expect, it } from 'vitest'
import { loopbackRelay, peerSettings } from '../kit/nodes/peer-nodes.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { type ChatNode, soon, withChats } from '../kit/social/chats.ts'

it('delivers chat messages through a relay’s mailboxes between nodes that are never online at the same time', async () => {
  await using relay = await loopbackRelay()
  const settings = { ...peerSettings, relays: [relay.address] }
  await using ada = await socialNode({ handle: 'ada', settings }).then(withChats)
  await using bo = await socialNode({ handle: 'bo', settings }).then(withChats)
  for (const node of [ada, bo])
    await expect.poll(async () => (await node.call('network.status', {})).relays, soon).toMatchObject([{ mailbox: true }])
  const who = await bo.invite()
  await bo.stop()
  const { id: chat } = await ada.call('chats.open', { who })
  await ada.say(chat, 'hello')

  async function changeTurns(leaving: ChatNode, coming: ChatNode): Promise<void> {
    await settled(leaving)
    await leaving.stop()
    await coming.start()
  }
  await changeTurns(ada, bo)
  await expect.poll(() => bo.call('chats.get', { chat }), soon).toMatchObject({ state: 'request' })
  // This waits for the turn that answers the key exchange.
  await bo.call('chats.accept', { chat })
  await changeTurns(bo, ada)
  await expect.poll(async () => (await ada.messages(chat))[0]?.waiting, soon).toBe(0)
  await changeTurns(ada, bo)
  await bo.sees(chat, 'hello')
  expect([ada, bo].flatMap(({ errors }) => errors)).toEqual([])
})
