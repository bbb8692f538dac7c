/** A coding session that Bob shares and follows. It has grown since Alice read it, and she has replied to a line of its diff. */
import type { NodeClient } from '../../node-core/bin/client/client.ts'
import { edit, importSession, run } from './import-session.ts'

const session = { id: 'ses_demo', title: 'Splitting the trip’s costs' }
const fix = edit(
  'src/split.ts',
  'const each = Math.round(cents / people.length)\nreturn people.map(() => each)\n',

  'const each = Math.floor(cents / people.length)\nconst rest = cents % people.length\nreturn people.map((_, n) => each + (n < rest ? 1 : 0))\n',
)
const turns = [
  {
    prompt: 'Splitting €100 three ways loses a cent. Why?',
    answer: 'Each share is rounded by itself, so three times 33.33 makes 99.99.',
  },
  {
    prompt: 'Fix it, so that the shares always add up.',
    tools: [fix],
    answer: 'The leftover cents now go to the first people in the list, one each.',
  },
  {
    prompt: 'Commit that.',
    tools: [run('git commit -am "Keep every cent"', '[main 4c1d9e2] Keep every cent')],
    answer: 'Committed as `4c1d9e2`.',
  },
]

export async function seedFollowedSession(
  bob: NodeClient,
  alice: NodeClient,
  circle: string,
  delivered: () => Promise<void>,
): Promise<void> {
  const now = Date.now() - 60_000
  const { id } = await bob.call('shares.create', {
    items: await importSession(bob, session, turns.slice(0, 2), now),
    include: ['tools'],
    policy: { circles: [circle] },
  })
  await delivered()
  await alice.call('feed.reply', {
    id,
    quote: 'n < rest ? 1 : 0',
    text: 'So whoever is first in the list always pays the extra cent?',
  })
  await importSession(bob, session, turns, now)
  await bob.call('shares.update', { share: id })
  await bob.call('shares.follow', { share: id, automatic: true })
  await delivered()
}
