/** Simulated nodes whose stores are set up once per file and copied for each test, so that no test depends on another. */
import { afterAll } from 'vitest'
import type { VivimNode } from '../../../node-core/app/node.ts'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import type { Machine } from '../../network/simulator/machine.ts'
import { startWorld } from '../../network/simulator/world.ts'

export function nodeOf({ node, name }: Machine): VivimNode {
  if (!node) throw new Error(`${name} is not running.`)
  return node
}

function withHelpers(world: Awaited<ReturnType<typeof startWorld>>) {
  const settle = (): Promise<void> => world.wait(1000)
  async function join(owner: Machine, circle: string, member: Machine): Promise<void> {
    await owner.call('circles.invite', { circle, who: member.did })
    await settle()
    await member.call('circles.accept', { circle })
    await settle()
  }
  return {
    ...world,
    machines: world.machines as [Machine, Machine, Machine, Machine],
    settle,
    join,
    async follow(follower: Machine, author: Machine): Promise<void> {
      await follower.call('people.follow', { who: author.did })
      await settle()
    },
    async circleOf(owner: Machine, name: string, members: Machine[]): Promise<string> {
      const { id } = await owner.call('circles.create', { name })
      for (const member of members) await join(owner, id, member)
      return id
    },
    async publish(
      author: Machine,
      comment: string,
      policy: InputOf<'shares.create'>['policy'] = { public: true },
      more: InputOf<'shares.create'> = {},
    ): Promise<string> {
      const { id } = await author.call('shares.create', { comment, policy, ...more })
      await settle()
      return id
    },
  }
}
export type World = ReturnType<typeof withHelpers>

/** Call it at the top level of a test file. Four accounts get profiles; `start` runs copies of the first `size` of them. */
export async function prepareWorld<T>(setUp: (world: World) => Promise<T>) {
  const original = withHelpers(await startWorld([], 4))
  afterAll(() => original[Symbol.asyncDispose]())
  for (const { name, call } of original.machines) await call('profile.set', { handle: name })
  const prepared = await setUp(original)
  for (const machine of original.machines) await machine.stop()
  const images = original.machines.map((machine) => machine.image())
  return {
    prepared,
    start: async (size = 3, state?: 'off'): Promise<World> => withHelpers(await startWorld(images, size, state)),
  }
}
