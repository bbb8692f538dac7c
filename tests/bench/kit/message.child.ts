/** The second node of the `message` benchmark. It reports when each message is readable, and answers on request. */
import { nodeAtHome } from '../../kit/nodes/hosted-friends.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'

export type Order = { follow: string } | { send: string }

const proxyPort = Number(process.argv[2])
const node = proxyPort ? await nodeAtHome(proxyPort) : await socialNode({ handle: 'bo' })
const now = (): string => String(process.hrtime.bigint())
await node.context.pubsub.subscribe(
  `messages/${node.did}`,
  (event) => JSON.stringify(event).includes(node.did) || process.send?.(now()),
  new AbortController().signal,
)
process.on('message', async (order: Order) => {
  const started = now()
  await ('follow' in order
    ? node.call('people.follow', { who: order.follow })
    : node.call('chats.send', { chat: order.send, text: 'Yes.' }))
  await settled(node)
  process.send?.(started)
})
process.on('disconnect', () => void node.close())
process.send?.(node.did)
