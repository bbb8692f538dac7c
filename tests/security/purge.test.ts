/** A purge waits for more deletions. These nodes have no timers, so only what must not wait can start it. */
import { cpSync } from 'node:fs'
import { expect, it } from 'vitest'
import { FACTS_COLLECTION } from '../../node-core/library/sessions/stored-credentials.ts'
import { testFolder } from '../kit/cleanup.ts'
import { backUp } from '../kit/nodes/restores.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { placesOf, plantedChat } from '../kit/social/planted-chat.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const planted = plantedChat('razorbill')
/** The index omits the prefix that a word shares with the previous one, so this looks for the end of the planted words. */
const inIndex = async (node: SocialNode) =>
  (await placesOf(node, ['razorbill'])).filter((place) => place.endsWith('in search_block'))

const importChat = async (node: SocialNode) => (await planted.importInto(node)).conversation

async function afterDeletion(add = importChat): Promise<SocialNode> {
  let hasTimers = true
  const node = await socialNode({
    after(milliseconds, run) {
      const timer = hasTimers ? setTimeout(run, milliseconds).unref() : undefined
      return () => clearTimeout(timer)
    },
  })
  const conversation = await add(node)
  hasTimers = false
  await node.call('conversations.delete', { conversation })
  expect(await inIndex(node)).not.toEqual([])
  return node
}

it('erases deleted words before it makes a backup', async () => {
  await using node = await afterDeletion()
  await using _backup = await backUp(node)
  expect(await placesOf(node, ['razorbill'])).toEqual([])
})

it('erases a deleted session’s summary before it makes a backup', async () => {
  await using node = await afterDeletion(async (node) => {
    const session = claudeSession(testFolder())
    session.turn('Count each razorbill', 'Seven razorbills nest here.')
    const conversation = await session.importInto(node)
    await node.call('conversations.summary', { conversation })
    await node.node.idle()
    return conversation
  })
  expect(await placesOf(node, ['razorbill'])).toContain(`razorbill in cached ${FACTS_COLLECTION}`)
  await using _backup = await backUp(node)
  expect(await placesOf(node, ['razorbill'])).toEqual([])
})

it('erases deleted words before it stops', async () => {
  await using node = await afterDeletion()
  await node.stop()
  expect(await placesOf(node, ['razorbill'])).toEqual([])
})

it('erases deleted words at the next start when it was killed before the purge', async () => {
  await using node = await afterDeletion()
  const killed = testFolder()
  cpSync(node.data, killed, { recursive: true })
  await node.stop()
  await using next = await socialNode({ store: killed, keychain: async () => node.keychain })
  await next.node.idle()
  expect(await placesOf(next, ['razorbill'])).toEqual([])
})
