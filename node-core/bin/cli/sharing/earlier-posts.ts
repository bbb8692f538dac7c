/** Asks whether a person who is being invited to a circle may read the user's earlier posts there. */
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { pluralize } from '../format.ts'
import { agrees } from './confirm.ts'

export const earlierPostsOption = {
  'earlier-posts': { type: 'boolean', summary: 'lets the person read your earlier posts in the circle' },
} as const

/** Undefined if there was nothing to ask, or nobody to answer. */
export async function chooseEarlierPosts(
  { terminal, signal }: Pick<Context, 'terminal' | 'signal'>,
  node: NodeClient,
  circle: string,
  isGiven: boolean,
): Promise<boolean | undefined> {
  if (isGiven) return true
  if (terminal.json) return undefined
  const { count } = await node.call('shares.of-circle', { circle }, signal)
  if (count === 0 || (await node.call('circles.get', { circle }, signal)).history) return undefined
  const posts = `your ${pluralize(count, 'earlier post')} in this circle`
  if (terminal.interactive) return await agrees({ terminal, signal }, `May this person read ${posts}?`)
  terminal.say(`This person will not get ${posts}. To allow that, invite them with --earlier-posts.`)
  return undefined
}
