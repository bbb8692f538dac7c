/** Messages to someone who has not joined the chat yet, while the two are never online together. */
import { expect, it } from 'vitest'
import type { Machine } from '../../network/simulator/machine.ts'
import { startTrio, type Trio } from '../../network/simulator/world.ts'

const DAY = 86_400_000
const textsOf = async ({ call }: Machine, chat: string) =>
  (await call('chats.messages', { chat })).items.flatMap(({ text, event }) => (event ? [] : text)).reverse()

/** Each visit happens while the others are out of reach. */
async function visit({ collect, wait }: Trio, machine: Machine): Promise<void> {
  await collect(machine)
  await wait(1000)
}
function separate({ machines }: Trio): void {
  for (const [side, machine] of machines.entries()) machine.side = side
}

it('delivers a chat’s first message and the replies to it when the two people are never online at the same time', async () => {
  await using world = await startTrio()
  const [lowest, middle, highest] = world.machines.toSorted((a, b) => (a.did < b.did ? -1 : 1)) as [Machine, Machine, Machine]
  separate(world)
  for (const recipient of [lowest, highest]) {
    const { link } = await recipient.call('delivery.invite', {})
    const { id: chat } = await middle.call('chats.open', { who: link })
    await middle.call('chats.send', { chat, text: 'first' })
    await world.wait(1000)
    await visit(world, recipient)
    expect(await textsOf(recipient, chat)).toEqual(['first'])
    await recipient.call('chats.send', { chat, text: 'reply' })
    await world.wait(1000)
    await visit(world, middle)
    expect(await textsOf(middle, chat)).toEqual(['first', 'reply'])

    await middle.call('chats.send', { chat, text: 'later' })
    expect((await middle.call('delivery.status', {})).items.filter(({ type }) => type === 'chats.first')).toEqual([])
    await world.wait(1000)
    await visit(world, recipient)
    expect(await textsOf(recipient, chat)).toEqual(['first', 'reply', 'later'])
  }
})

it('delivers a new group chat’s first message to an offline member, even if another member was added meanwhile', async () => {
  await using world = await startTrio()
  const { ada, bo, cy } = world
  separate(world)
  const { id: chat } = await ada.call('chats.create', { name: 'Trip', members: [bo.did] })
  await ada.call('chats.send', { chat, text: 'before Cy' })
  await ada.call('chats.add', { chat, who: cy.did })
  await ada.call('chats.send', { chat, text: 'to both' })
  await world.wait(1000)
  for (const member of [bo, cy]) await visit(world, member)
  expect([await textsOf(bo, chat), await textsOf(cy, chat)]).toEqual([['before Cy', 'to both'], ['to both']])
})

it.each(['a restore', '45 days'])(
  'has the sender resend a chat’s first message when the recipient has lost the decryption key after “%s”',
  async (loss) => {
    await using world = await startTrio()
    const { ada, bo, phrase } = world
    separate(world)
    await ada.stop()
    await world.wait(29 * DAY)
    const { id: chat } = await bo.call('chats.open', { who: ada.did })
    await bo.call('chats.send', { chat, text: 'first' })
    await world.wait(1000)
    if (loss === 'a restore') await ada.restore(ada.image(), phrase)
    else {
      await bo.stop()
      await world.wait(17 * DAY)
      await Promise.all([ada.start(), bo.start()])
    }
    await world.wait(1000)
    await visit(world, ada)
    // A restore also loses the envelope's key, so a round trip first brings the envelope again.
    for (const machine of loss === 'a restore' ? [bo, ada] : []) await visit(world, machine)
    expect(await textsOf(ada, chat)).toEqual([])
    for (const machine of [bo, ada, bo, ada]) await visit(world, machine)
    expect(await textsOf(ada, chat)).toEqual(['first'])
  },
)

it('shows a stranger’s first message as a message request, and ignores a replay once the request is declined', async () => {
  await using world = await startTrio()
  const { bo, cy } = world
  separate(world)
  const { id: chat } = await bo.call('chats.open', { who: (await cy.call('delivery.invite', {})).link })
  await bo.call('chats.send', { chat, text: 'first' })
  await world.wait(1000)
  const recorded = [...cy.mailbox]
  await visit(world, cy)
  expect(await cy.call('chats.get', { chat })).toMatchObject({ state: 'request', last: { text: 'first' } })
  await cy.call('chats.delete', { chat })
  cy.mailbox.push(...recorded)
  await visit(world, cy)
  expect(await cy.call('chats.unread', {})).toEqual({ messages: 0, requests: 0 })
})

it('creates no chat when a blocked person sends a first direct message or adds the user to a new group', async () => {
  await using world = await startTrio()
  const { ada, bo } = world
  separate(world)
  const chats = [
    await bo.call('chats.open', { who: ada.did }),
    await bo.call('chats.create', { name: 'Trip', members: [ada.did] }),
  ]
  for (const { id: chat } of chats) await bo.call('chats.send', { chat, text: 'first' })
  await world.wait(1000)
  await ada.call('people.block', { who: bo.did })
  await visit(world, ada)
  for (const { id: chat } of chats) await expect(ada.call('chats.get', { chat })).rejects.toMatchObject({ code: 'not-found' })
})

it('sends a member’s first group message to the owner’s prekey alone, and to the others once they share keys', async () => {
  await using world = await startTrio()
  const { ada, bo, cy } = world
  await bo.call('people.lookup', { who: cy.did })
  separate(world)
  const { id: chat } = await ada.call('chats.create', { name: 'Trip', members: [bo.did, cy.did] })
  await world.wait(1000)
  await visit(world, bo)
  await bo.call('chats.send', { chat, text: 'first' })
  await world.wait(1000)
  for (const machine of [cy, ada]) await visit(world, machine)
  expect([await textsOf(ada, chat), await textsOf(cy, chat)]).toEqual([['first'], []])
  expect((await cy.call('chats.get', { chat })).members.map(({ name }) => name)).toEqual(expect.arrayContaining(['ada', 'bo']))
  for (const machine of [bo, cy, ada]) await visit(world, machine)
  expect([await textsOf(ada, chat), await textsOf(cy, chat)]).toEqual([['first'], ['first']])
})

it('reads a message behind the welcome for a key package that was replaced while the welcome was in the mail', async () => {
  await using world = await startTrio()
  const { ada, bo } = world
  const { id: chat } = await ada.call('chats.create', { name: 'Trip', members: [bo.did] })
  await world.wait(1000)
  separate(world)
  await world.wait(8 * DAY)
  // Bo's keys are old now, so each message asks for new ones.
  await bo.call('chats.send', { chat, text: 'first' })
  await world.wait(1000)
  await visit(world, ada)
  await ada.call('chats.send', { chat, text: 'reply' })
  for (let count = 0; count < 5; count++) {
    await world.wait(3_600_000)
    await bo.call('chats.send', { chat, text: 'more' })
  }
  await visit(world, bo)
  expect(await textsOf(bo, chat)).toContain('reply')
})
