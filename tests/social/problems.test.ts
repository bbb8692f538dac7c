/** The one list of problems, on a whole node. */
import { expect, test } from 'vitest'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

const listed = async (node: SocialNode) => (await node.call('problems.list', {})).items

test('a reported problem outlives the node until it is cleared', async () => {
  await using node = await socialNode()
  await node.context.problems.report(node.did, { kind: 'damage', subject: 'a', cause: 'A file is cut.' })
  await node.context.problems.report(node.did, { kind: 'damage', subject: 'b' })
  await node.context.problems.clear(node.did, 'damage', 'b')
  await node.stop()
  await node.start()
  expect(await listed(node)).toMatchObject([{ subject: 'a', text: 'Some stored data is damaged. A file is cut.' }])
})
