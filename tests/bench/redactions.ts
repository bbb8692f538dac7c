/**
 * How much harmless text is removed from what an assistant reads, against 0.6.0. `--sessions FOLDER` holds real sessions.
 * A removed value is harmless unless `kit/credential-labels.json` has its hash. `--list` prints each, to be labelled.
 */
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { z } from 'zod'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { printFigures, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, has, textOf } = readOptions({ size: 200, seed: 1, rounds: 1 }, ['list'], ['sessions'])
const folder = resolve(textOf('sessions') ?? join(import.meta.dirname, '../fixtures/agents'))
const credentials = new Set<string>(JSON.parse(readFileSync(join(import.meta.dirname, 'kit/credential-labels.json'), 'utf8')))
const labelOf = (value: string): string => hash('sha256', value).slice(0, 8)
const page = z.object({ items: z.array(z.object({ unit: z.string(), text: z.string() })), next: z.string().nullable() })

/** What stood in the place of each mark, with the text before it. */
function removedFrom(original: string, redacted: string): { value: string; lead: string }[] {
  const [first = '', ...kept] = redacted.split('[redacted secret]')
  let at = first.length
  return kept.map((piece, index) => {
    const start = at
    const end = index === kept.length - 1 ? original.length - piece.length : original.indexOf(piece, start + 1)
    at = end + piece.length
    return { value: original.slice(start, end), lead: original.slice(Math.max(0, start - 60), start) }
  })
}

async function removalsOn(started: Promise<Machine>) {
  await using machine = await started
  await machine.serve()
  await machine.vivim(['import', folder])
  const { call } = socketClient(socketOf(machine), undefined)
  async function unitsOf(conversation: string, showSecrets: boolean): Promise<Map<string, string>> {
    const units = new Map<string, string>()
    for (let cursor: string | null | undefined; cursor !== null;) {
      const input = { conversation, cursor }
      const { items, next } = page.parse(
        await call('assistant.call', { name: 'bench', tool: 'read_conversation', input, showSecrets }),
      )
      for (const { unit, text } of items) units.set(unit, (units.get(unit) ?? '') + text)
      cursor = next
    }
    return units
  }
  const removed: ReturnType<typeof removedFrom> = []
  const { items } = await call('conversations.list', { limit: size })
  for (const { id } of items) {
    const changed = [...(await unitsOf(id, false))].filter(([, text]) => text.includes('[redacted secret]'))
    const originals = changed.length > 0 ? await unitsOf(id, true) : undefined
    for (const [unit, text] of changed) removed.push(...removedFrom(originals?.get(unit) ?? '', text))
  }
  const values = [...Map.groupBy(removed, ({ value }) => labelOf(value))]
  if (has('list')) for (const [label, all] of values) say(`${label} ${all.length} ${JSON.stringify(all[0])}`)
  const harmless = values.filter(([label]) => !credentials.has(label)).map(([, places]) => places)
  return {
    sessions: items.length,
    credentials: values.length - harmless.length,
    harmlessValues: harmless.length,
    harmlessPlaces: harmless.flat().length,
  }
}

const released = await removalsOn(releasedMachine({}, releases['0.6.0']))
say('This version:')
const ours = await removalsOn(newMachine())
printFigures({
  name: 'redactions',
  size: ours.sessions,
  ours: ours.harmlessPlaces,
  limit: null,
  unit: 'places where harmless text is removed',
  target: 'at most half as many as 0.6.0, with no fewer credentials',
  ok: ours.harmlessPlaces <= released.harmlessPlaces / 2 && ours.credentials >= released.credentials,
  details: { ours, released },
})
