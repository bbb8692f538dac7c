/** A coding session that Bob shares and follows. It has grown since Alice read it, and she has replied to a line of its diff. */
import { Readable } from 'node:stream'
import type { NodeClient } from '../../node-core/bin/client/client.ts'

const edit = {
  filePath: 'src/split.ts',
  oldString: 'const each = Math.round(cents / people.length)\nreturn people.map(() => each)\n',
  newString:
    'const each = Math.floor(cents / people.length)\nconst rest = cents % people.length\nreturn people.map((_, n) => each + (n < rest ? 1 : 0))\n',
}
const turns = [
  {
    prompt: 'Splitting €100 three ways loses a cent. Why?',
    answer: 'Each share is rounded by itself, so three times 33.33 makes 99.99.',
  },
  {
    prompt: 'Fix it, so that the shares always add up.',
    tool: { tool: 'edit', state: { input: edit, output: 'Edit applied.' } },
    answer: 'The leftover cents now go to the first people in the list, one each.',
  },
  {
    prompt: 'Commit that.',
    tool: {
      tool: 'bash',
      state: { input: { command: 'git commit -am "Keep every cent"' }, output: '[main 4c1d9e2] Keep every cent' },
    },
    answer: 'Committed as `4c1d9e2`.',
  },
]

/** Imports the first `count` turns, as opencode would export them. */
async function importTurns(node: NodeClient, count: number, now: number) {
  const messages = turns.slice(0, count).flatMap(({ prompt, tool, answer }, n) => [
    { info: { id: `msg_${n}a`, role: 'user', time: { created: now + 2 * n } }, parts: [{ type: 'text', text: prompt }] },
    {
      info: { id: `msg_${n}b`, role: 'assistant', time: { created: now + 2 * n + 1, completed: now + 2 * n + 1 } },
      parts: [...(tool ? [{ type: 'tool', ...tool }] : []), { type: 'text', text: answer }],
    },
  ])
  const info = { id: 'ses_demo', title: 'Splitting the trip’s costs', time: { created: now, updated: now + 2 * count } }
  const { id } = await node.upload(
    'imports.upload',
    { name: 'session.json' },
    Readable.from([Buffer.from(JSON.stringify({ info, messages }))]),
  )
  for await (const { event } of node.events('imports.events', { import: id })) if (event === 'done') break
  return (await node.call('conversations.list', { import: id })).items.map((one) => one.id)
}

export async function seedFollowedSession(
  bob: NodeClient,
  alice: NodeClient,
  circle: string,
  delivered: () => Promise<void>,
): Promise<void> {
  const now = Date.now() - 60_000
  const { id } = await bob.call('shares.create', {
    items: await importTurns(bob, 2, now),
    include: ['tools'],
    policy: { circles: [circle] },
  })
  await delivered()
  await alice.call('feed.reply', {
    id,
    quote: 'n < rest ? 1 : 0',
    text: 'So whoever is first in the list always pays the extra cent?',
  })
  await importTurns(bob, 3, now)
  await bob.call('shares.update', { share: id })
  await bob.call('shares.follow', { share: id, automatic: true })
  await delivered()
}
