/** What OAuth costs: MCP calls with a grant's access token against those with a pasted token that has the same limits. */
import { connectorNode } from '../kit/nodes/connector-node.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const TARGET = 1.2
const PER_ROUND = 200
const WARM_UP = 50

// The library is small, so that the work of a tool does not hide that of the check.
const { size, rounds } = readOptions({ size: 20, seed: 1, rounds: 3 })
await using world = await connectorNode()
const { call } = world.node
for (let number = 0; number < size; number++) await call('library.capture', { text: `Note ${number} about a heron` })
const tokens = {
  pasted: (await call('tokens.create', { name: 'bench', reads: 'all' })).token,
  granted: (await world.signIn({ reads: 'all' })).access_token,
}

async function compare(tool: string, input: object) {
  const times = { pasted: [] as number[], granted: [] as number[] }
  for (let at = 0; at < WARM_UP + PER_ROUND * rounds; at++) {
    for (const who of at % 2 ? (['pasted', 'granted'] as const) : (['granted', 'pasted'] as const)) {
      const { milliseconds } = await timed(async () => {
        const answer = await (await world.callTool(tokens[who], tool, input)).text()
        if (!answer.includes('heron')) throw new Error(`${tool} failed: ${answer}`)
      })
      if (at >= WARM_UP) times[who].push(milliseconds)
    }
  }
  const [granted, pasted] = [median(times.granted), median(times.pasted)]
  return { granted: rounded(granted), pasted: rounded(pasted), ratio: rounded(granted / pasted) }
}

const details = {
  list: await compare('list_conversations', { titlesOnly: true, limit: 1 }),
  search: await compare('search', { query: 'heron' }),
}
const { granted, pasted, ratio } = details.list.ratio > details.search.ratio ? details.list : details.search
printFigures({
  name: 'connector',
  size,
  unit: 'ms',
  ours: granted,
  limit: pasted,
  target: `each ≤ ${TARGET}`,
  ok: ratio <= TARGET,
  details,
})
