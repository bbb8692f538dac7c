/**
 * What a scope costs: a token's list and search against the owner's, over HTTP, with half of `--size` conversations private. That is
 * first every other one, and then the newest half, which a token's list must pass over.
 */
import { cp, rm } from 'node:fs/promises'
import { generatedExport, runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { conversationIds } from './kit/importing.ts'
import { readOptions } from './kit/options.ts'
import { serve } from './kit/served.ts'
import { quiet, storedNode } from './kit/stored.ts'

const TARGET = 1.2
const PER_ROUND = 40
const WARM_UP = 20

const { size, seed, rounds } = readOptions({ size: 10_000, seed: 1, rounds: 3 })
const stored = await storedNode(await generatedExport({ conversations: size }, seed))
const folder = await runFolder('scope')
await cp(stored.folder, folder, { recursive: true })
const node = await serve(folder)

async function post(path: string, input: object) {
  const { status, body } = await node.local('POST', `/api/v1/${path}`, input)
  if (status !== 200) throw new Error(`${path} failed: ${body}`)
  return JSON.parse(body.toString())
}
async function get(path: string, token: string) {
  const response = await fetch(`${node.origin}/api/v1/${path}`, { headers: { authorization: `Bearer ${token}` } })
  if (!response.ok) throw new Error(`${path} failed: ${await response.text()}`)
  return await response.text()
}

async function compare(paths: readonly string[], token: string) {
  const times = { owner: [] as number[], token: [] as number[] }
  for (const [at, path] of paths.entries()) {
    // The second of a pair finds the caches warm, so they take turns.
    for (const who of at % 2 ? (['owner', 'token'] as const) : (['token', 'owner'] as const)) {
      const { milliseconds } = await timed(() => get(path, who === 'owner' ? node.token : token))
      if (at >= WARM_UP) times[who].push(milliseconds)
    }
  }
  const [ours, limit] = [median(times.token), median(times.owner)]
  return { token: rounded(ours), owner: rounded(limit), ratio: rounded(ours / limit) }
}

try {
  const ids = await conversationIds(node, size)
  const { token } = await post('tokens', { name: 'bench' })
  const { items } = JSON.parse(await get('conversations?limit=200', node.token))
  const words = [...new Set<string>(items.flatMap(({ title }) => title?.match(/\b[a-z]{4,}\b/gi) ?? []))]
  const asked = Array.from({ length: WARM_UP + PER_ROUND * rounds }, (_, at) => words[at % words.length])
  const halves = { alternate: ids.filter((_, at) => at % 2), newest: ids.slice(0, ids.length / 2) }
  const details: Record<string, Awaited<ReturnType<typeof compare>>> = {}
  for (const [name, conversations] of Object.entries(halves)) {
    await post('private-conversations', { conversations, private: true })
    await quiet(node)
    const { account } = JSON.parse(await get('status', token))
    if (account.conversations !== ids.length - conversations.length) throw new Error(`The token sees ${account.conversations}.`)
    details[`list, ${name}`] = await compare(
      asked.map(() => 'conversations'),
      token,
    )
    details[`search, ${name}`] = await compare(
      asked.map((word) => `search?q=${word}`),
      token,
    )
    await post('private-conversations', { conversations, private: false, lift: true })
  }
  const worst = Object.values(details).reduce((a, b) => (b.ratio > a.ratio ? b : a))
  const target = `each ≤ ${TARGET}`
  printFigures({
    name: 'scope',
    size,
    unit: 'ms',
    ours: worst.token,
    limit: worst.owner,
    target,
    ok: worst.ratio <= TARGET,
    details,
  })
} finally {
  await node.stop()
  await rm(folder, { recursive: true })
}
