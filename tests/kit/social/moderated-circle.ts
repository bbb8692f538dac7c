/** A circle with an owner (Ada), a moderator (Bo) and two members (Cy and Di), on simulated nodes. */
import { expect } from 'vitest'
import type { Machine } from '../../network/simulator/machine.ts'
import { prepareWorld } from '../nodes/prepared-world.ts'

export const noticesOf = async ({ call }: Machine, kind: string) =>
  (await call('notifications.list', {})).items.filter((notice) => notice.kind === kind)
export const repliesAt = async ({ call }: Machine, id: string) =>
  (await call('feed.thread', { id, stored: true })).replies.map(({ text }) => text)

/** Call it once in a file. Cy has written a post, and a reply under Di's post. */
export async function prepareModeratedCircle() {
  const { prepared, start: startCopy } = await prepareWorld(async ({ machines, circleOf, publish, settle }) => {
    const [ada, bo, cy, di] = machines
    const circle = await circleOf(ada, 'Garden', [bo, cy, di])
    await ada.call('circles.set-role', { circle, who: bo.did, role: 'moderator' })
    await settle()
    const post = await publish(cy, 'Buy walrus pills', { circles: [circle] })
    const question = await publish(di, 'When to sow leeks?', { circles: [circle] })
    const { id: reply } = await cy.call('feed.reply', { id: question, text: 'Silly narwhal question' })
    await settle()
    return { circle, post, question, reply, phrases: await Promise.all(machines.map(({ call }) => call('account.phrase', {}))) }
  })
  const { circle } = prepared

  async function start(state?: 'off') {
    const world = await startCopy(4, state)
    const { machines } = world
    const [ada, bo, cy, di] = machines
    return {
      ...world,
      ada,
      bo,
      cy,
      di,
      /** Runs a call, and waits for its delivery. */
      async delivered<Result>(call: Promise<Result>): Promise<Result> {
        const result = await call
        await world.wait(2000)
        return result
      },
      /** Makes a backup, and returns the function that restores it. */
      async backUp(machine: Machine) {
        const image = machine.image()
        await world.wait(1000)
        return () => machine.restore(image, prepared.phrases[machines.indexOf(machine)]?.phrase ?? '')
      },
      async [Symbol.asyncDispose](): Promise<void> {
        await world[Symbol.asyncDispose]()
        expect(machines.flatMap(({ errors }) => errors)).toEqual([])
      },
    }
  }
  return {
    ...prepared,
    start,
    postsAt: async ({ call }: Machine) => (await call('feed.list', { circle })).items.map(({ id }) => id),
    entriesAt: async ({ call }: Machine) => (await call('circle-moderation.list', { circle })).items,
    remove: ({ call }: Machine, id: string, reason?: string) => call('circle-moderation.remove', { circle, id, reason }),
    report: ({ call }: Machine, id: string, comment?: string) => call('circle-moderation.report', { circle, id, comment }),
  }
}
