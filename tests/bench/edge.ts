/** Cache hits of the edge against a bare Fastify route that sends the same page. Each server has its own process. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { newMachine } from '../kit/nodes/machine.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { publish } from '../kit/social/feed.ts'
import { compareRates } from './kit/compare.ts'
import { timed } from './kit/figures.ts'
import { openLoad } from './kit/load.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 20_000, seed: 1, rounds: 7 })
const POSTS = 20
const CONNECTIONS = 16

await using cleanup = new AsyncDisposableStack()
const origin = cleanup.use(await socialNode({ handle: 'author' }))
const edge = await cleanup.use(await newMachine()).serveRole('edge', ['--origin', origin.url])
const bare = fork(join(import.meta.dirname, 'kit/baselines/bare-fastify.child.ts'), { serialization: 'advanced', execArgv: [] })
cleanup.defer(() => bare.disconnect())

const ids: string[] = []
for (let n = 0; n < POSTS; n++) {
  const id = await publish(origin, `Post ${n}. ${'The tide turns twice a day. '.repeat(150)}`)
  bare.send({ page: id, bytes: Buffer.from(await (await fetch(`${edge.url}/@author/${id}`)).arrayBuffer()) })
  ids.push(id)
}
bare.send('listen')
const [bareUrl] = await once(bare, 'message')

const reading = (url: string, pathOf: (id: string) => string) => async () => {
  const paths = ids.map(pathOf)
  const load = await openLoad(url, {}, CONNECTIONS)
  let sent = 0
  return timed(() => load.run(size, () => paths[sent++ % POSTS] ?? '')).finally(load.close)
}
await compareRates(
  { name: 'edge', size, unit: 'pages/s', rounds, atLeast: 0.7 },
  { ours: reading(edge.url, (id) => `/@author/${id}`), limit: reading(bareUrl, (id) => `/api/v1/conversations/${id}/units`) },
)
