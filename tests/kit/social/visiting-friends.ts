import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect } from 'vitest'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import type { Machine } from '../../network/simulator/machine.ts'
import { noisePicture } from '../network/public-network.ts'
import { nodeOf, prepareWorld } from '../nodes/prepared-world.ts'

export const clientOf = (machine: Machine) => inProcessClient(nodeOf(machine), machine.did)
export const heldAt = async ({ call }: Machine) => (await call('reconcile.status', {})).held
export const receivers = async ({ call }: Machine, share: string) =>
  (await call('shares.get', { share })).delivery?.received.map(({ id }) => id)
export const picture = noisePicture(300)
export const hasPicture = async (reader: Machine, id: string) =>
  picture.equals(await buffer((await clientOf(reader).download('posts.file', { post: id, index: 0 })).bytes))

/** Call it once in a file. Ada is friends with the others, who are in her circle. Bo and Cy are also in her group chat. */
export async function prepareVisits() {
  const { prepared, start: startCopy } = await prepareWorld(async ({ machines, circleOf, follow, settle }) => {
    const [ada, bo, cy, di] = machines
    for (const friend of [bo, cy, di]) await follow(friend, ada).then(() => follow(ada, friend))
    const circle = await circleOf(ada, 'Friends', [bo, cy, di])
    const { id: group } = await ada.call('chats.create', { name: 'Trip', members: [bo.did, cy.did] })
    const { id: direct } = await ada.call('chats.open', { who: bo.did })
    await settle()
    return { circle, group, direct, phrases: await Promise.all(machines.map(({ call }) => call('account.phrase', {}))) }
  })
  const { circle, group, direct } = prepared
  const post = async ({ call }: Machine, more = {}) =>
    (await call('shares.create', { comment: 'Hello', policy: { circles: [circle] }, ...more })).id
  const postPicture = async (author: Machine, more = {}) =>
    post(author, { ...more, pictures: [await clientOf(author).upload('shares.add-picture', {}, Readable.from([picture]))] })

  async function start() {
    const world = await startCopy(4, 'off')
    const { machines, visit } = world
    const [ada, bo, cy, di] = machines
    return {
      ...world,
      ada,
      bo,
      cy,
      di,
      async visits(...visitors: Machine[]): Promise<void> {
        for (const machine of visitors) await visit(machine)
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

  return { circle, group, direct, post, postPicture, start, startOnline: startCopy }
}
