/**
 * Damages a store at random. Each time the damage is named or harmless, no wrong content is returned, nothing private opens, and a
 * repair or a restore gives the original export. The seed chooses the place, but not the keys or the layout of the store.
 */
import { readFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { systemClock, systemRandom } from '../../node-core/adapters/clock.ts'
import { restoreBackup } from '../../node-core/app/restore/restore.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import { fileFolder, testFolder } from '../kit/cleanup.ts'
import { seededRandom } from '../kit/clock.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { sized, testSeed } from '../kit/soak.ts'
import {
  blobFiles,
  exportOf,
  flipBit,
  PAGE,
  quickWriter,
  readByAssistant,
  rowsIn,
  type SampleLibrary,
  sampleLibrary,
  storeIn,
  zeroPage,
} from '../kit/store/damage.ts'

const kinds = ['flipped bit', 'zeroed page', 'flipped bit', 'zeroed page', 'flipped bit', 'file'] as const
const cases = Array.from({ length: Number(process.env['DAMAGE_CASES'] ?? sized(6, 300)) }, (_, n) => n)
const folder = fileFolder()
const counts: Record<string, number> = {}
let sample: SampleLibrary
beforeAll(async () => {
  sample = await sampleLibrary(folder)
}, 120_000)
afterAll(() => {
  if (cases.length > kinds.length) process.stdout.write(`${JSON.stringify(counts, Object.keys(counts).sort(), 1)}\n`)
})

/** Returns the place. Most of a small store is empty, so only pages with rows are hit, and in them only bytes that are not zero. */
function damageAtRandom(data: string, n: number): string {
  const random = seededRandom(`${testSeed}/${n}`)
  const below = (limit: number): number => Buffer.from(random(4)).readUInt32BE() % limit
  const kind = kinds[n % kinds.length]
  if (kind === 'file') {
    const [path = ''] = blobFiles(data)
    const at = below(statSync(path).size)
    const ways = [() => flipBit(path, at, below(8)), () => truncateSync(path, at), () => rmSync(path)]
    ways[below(ways.length)]?.()
    return 'the file'
  }
  const pages = rowsIn<{ name: string; pageno: number }>(data, 'SELECT name, pageno FROM dbstat WHERE ncell > 0 OR payload > 0')
  const { name = '', pageno = 1 } = pages[below(pages.length)] ?? {}
  const start = (pageno - 1) * PAGE
  const used = [...readFileSync(storeIn(data)).subarray(start, start + PAGE)].flatMap((byte, at) => (byte ? at : []))
  if (kind === 'zeroed page') zeroPage(data, pageno)
  else flipBit(storeIn(data), start + (used[below(used.length)] ?? 0), below(8))
  return `${kind} in ${name}`
}

const messagesIn = (exported: Map<string, unknown>): string[] =>
  [...exported.values()].flatMap((file) => {
    const { key, messages } = file as { key?: string; messages?: unknown }
    return Array.isArray(messages) ? messages.map((message) => JSON.stringify([key, message])) : []
  })

/** Only an error that tells the user of the damage is a refusal. */
function refusal(error: unknown): undefined {
  if (!isVivimError(error, 'storage-corrupt', 'seal-broken', 'repair-needed', 'keys-missing', 'store-foreign')) throw error
}

async function expectClosed(node: SocialNode): Promise<void> {
  const readable = await readByAssistant(node).catch(() => [])
  expect(readable.filter((id) => sample.closed.includes(id))).toEqual([])
}

async function restored(): Promise<string> {
  const { path, phrase } = sample.backup
  const machine = { clock: systemClock, random: systemRandom, device: { name: 'new', kind: 'server' }, phrase } as const
  await using node = await socialNode({
    startWriter: quickWriter,
    prepare: (dataDirectory, keychain) => restoreBackup(path, { ...machine, dataDirectory, keychain }),
  })
  expect(await exportOf(node)).toEqual(sample.original)
  await expectClosed(node)
  return 'named, restored'
}

async function outcomeOf(damage: (data: string) => void): Promise<string> {
  await using node = await sample.open(testFolder(), damage).catch(refusal)
  if (!node) return await restored()
  await expectClosed(node)
  const exported = await exportOf(node).catch(refusal)
  const right = new Set(messagesIn(sample.original))
  expect(messagesIn(exported ?? new Map()).filter((message) => !right.has(message))).toEqual([])
  await expectClosed(node)
  const isNamed = !exported || (await node.call('damage.list', {})).total > 0
  if (!isNamed) expect(exported).toEqual(sample.original)
  const result = await node.call('damage.repair', { backup: sample.backup }).catch(refusal)
  await expectClosed(node)
  if (result?.total !== 0) return await restored()
  expect(isDeepStrictEqual(await exportOf(node), sample.original)).toBe(true)
  expect(await readByAssistant(node)).toHaveLength(sample.count - 2)
  return isNamed ? 'named, repaired' : 'nothing lost'
}

it.for(cases)('survives random damage %i', async (n) => {
  let place = ''
  const outcome = await outcomeOf((data) => {
    place = damageAtRandom(data, n)
  }).catch((cause: unknown) => Promise.reject(new Error(`Damage: ${place}`, { cause })))
  const key = `${kinds[n % kinds.length]}: ${outcome}`
  counts[key] = (counts[key] ?? 0) + 1
})
