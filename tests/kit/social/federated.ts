/** Steps shared by the tests of a node that talks to the Fediverse. */
import { expect, vi } from 'vitest'
import { type SocialNode, settled } from '../nodes/social-node.ts'
import type { Fediverse, FediverseActor, Json } from './fediverse.ts'

export const eventually = <T>(check: () => Promise<T> | T): Promise<T> => vi.waitFor(check, { timeout: 40_000, interval: 100 })
export const feedOf = async (node: SocialNode) => (await node.call('feed.list', { limit: 100 })).items
export const textsOf = async (node: SocialNode): Promise<string[]> => (await feedOf(node)).map(({ text }) => text)
export const relation = async (node: SocialNode, name: 'followers' | 'following'): Promise<string[]> =>
  (await node.call('people.list', { relation: name })).items
    .filter((person) => (name === 'following' ? person.following : person.follower) === 'accepted')
    .map(({ id }) => id)

/** Waits for the feed item that contains `text`. */
export const itemWith = (node: SocialNode, text: string) =>
  eventually(
    async () => (await feedOf(node)).find((item) => item.text.includes(text)) ?? expect.unreachable(`No post says “${text}”.`),
  )

/** Waits for an activity of `type`, and takes it out of the server's inbox. */
export const next = ({ received }: Fediverse, type: string): Promise<Json> =>
  eventually(() => {
    const types = received.map((activity) => activity.type)
    expect(types).toContain(type)
    return received.splice(types.indexOf(type), 1)[0]
  })

/** Makes `node` an accepted follower of `actor`, and returns the Follow. */
export async function follow(node: SocialNode, server: Fediverse, actor: FediverseActor): Promise<Json> {
  await node.call('people.follow', { who: actor.address })
  const activity = await next(server, 'Follow')
  expect(await actor.send(node, actor.activity('Accept', activity.id))).toBe(202)
  await settled(node)
  return activity
}
