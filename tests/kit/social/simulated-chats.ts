/** Four simulated friends for a test of one case. Ada owns a group chat with Bo and Cy. */
import { afterAll, beforeAll } from 'vitest'
import type { Machine } from '../../network/simulator/machine.ts'
import { type Prepared, prepareChats, startWorld } from '../../network/simulator/world.ts'

/** Oldest first, without the lines about the group. */
const messagesAt = async ({ call }: Machine, chat: string) =>
  (await call('chats.messages', { chat, limit: 200 })).items.filter(({ event }) => !event).reverse()
export const textsAt = async (machine: Machine, chat: string) => (await messagesAt(machine, chat)).map(({ text }) => text)
export const deliveryAt = async (machine: Machine, chat: string, id: string) =>
  (await messagesAt(machine, chat)).find((message) => message.id === id)?.delivery

/** Call it once in a file. The result starts a copy of the same four nodes. */
export function setUpFriends() {
  let prepared: Prepared
  beforeAll(async () => {
    prepared = await prepareChats()
  }, 120_000)
  afterAll(() => prepared[Symbol.dispose]())

  return async () => {
    const world = await startWorld(prepared.images)
    const [ada, bo, cy, di] = world.machines as [Machine, Machine, Machine, Machine]
    await world.wait(1000)
    return {
      ...world,
      ada,
      bo,
      cy,
      di,
      group: prepared.group,
      phraseOf: (machine: Machine) => prepared.phrases[world.machines.indexOf(machine)] ?? '',
      /** Between Ada and Bo. */
      direct: (await ada.call('chats.open', { who: bo.did })).id,
      async say({ call }: Machine, chat: string, text: string) {
        const { id } = await call('chats.send', { chat, text })
        await world.wait(1000)
        return id
      },
      /** From now on, the nodes reach only each other's mailboxes. */
      separate(): void {
        for (const [side, machine] of world.machines.entries()) machine.side = side
      },
      /** Each machine in turn starts if it is off, and collects its mailbox. */
      async visit(...machines: Machine[]) {
        for (const machine of machines) {
          if (!machine.node) await machine.start()
          await world.collect(machine)
          for (const pause of [1000, 11_000]) await world.wait(pause)
        }
      },
    }
  }
}
