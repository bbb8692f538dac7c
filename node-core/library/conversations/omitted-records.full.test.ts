import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { sourceOf } from '../../../tests/kit/exports/exports.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { everything } from '../../contract/owner-scope.ts'
import type { ExportSource } from '../imports/formats/format.ts'
import { messageKeyFor } from './ids.ts'

type Kind = 'system' | 'prompt' | 'call' | 'canvas' | 'result' | 'picture' | 'report' | 'answer'
interface Written {
  id: string
  kind: Kind
}
const isSaid = ({ kind }: Written): boolean => kind === 'prompt' || kind === 'answer'

function messageOf({ id, kind }: Written): object {
  if (kind === 'report') {
    const state = JSON.stringify({ report_message: { content: { parts: [id] } } })
    return { ...messageOf({ id, kind: 'result' }), metadata: { chatgpt_sdk: { widget_state: state } } }
  }
  const role = { system: 'system', prompt: 'user', result: 'tool', picture: 'tool' }[kind as string] ?? 'assistant'
  const recipient = { call: 'python', canvas: 'canmore.create_textdoc' }[kind as string] ?? 'all'
  const picture = { content_type: 'image_asset_pointer', asset_pointer: `file-service://${id}`, metadata: { dalle: { seed: 1 } } }
  const text = kind === 'canvas' ? JSON.stringify({ name: id, type: 'document', content: `Document ${id}` }) : id
  const content =
    kind === 'picture' ? { content_type: 'multimodal_text', parts: [picture] } : { content_type: 'text', parts: [text] }
  return { id, author: { role }, recipient, content }
}

/** One path of a conversation, as an export or as the extension's paged reply. */
function copyOf(key: string, path: readonly Written[], updated: number, by: 'export' | 'extension' = 'export'): ExportSource {
  const head = { conversation_id: key, title: key, update_time: updated }
  if (by === 'extension') {
    const reply = JSON.stringify({ ...head, messages: path.map(messageOf), page_info: { has_previous_page: false } })
    return sourceOf({ 'capture.json': JSON.stringify({ vivimCapture: { site: 'chatgpt', replies: [reply] }, time: 1 }) })
  }
  const nodes = path.map((one, at) => [one.id, { parent: path[at - 1]?.id ?? null, message: messageOf(one) }])
  return sourceOf({ 'conversations.json': [{ ...head, mapping: Object.fromEntries(nodes), current_node: path.at(-1)?.id }] })
}

const replies: Kind[][] = [
  ['answer'],
  ['system', 'answer'],
  ['call', 'result', 'answer'],
  ['canvas', 'result', 'answer'],
  ['call', 'result', 'canvas', 'result', 'answer'],
  ['call', 'picture'],
]
const turnsOf = (kinds: readonly Kind[][]): Written[][] =>
  kinds.map((reply, turn) => (['prompt', ...reply] as const).map((kind, at) => ({ id: `${kind}-${turn}-${at}`, kind })))
const turns = fc.array(fc.constantFrom(...replies), { minLength: 2, maxLength: 4 }).map(turnsOf)
const opening: Written = { id: 'opening', kind: 'system' }
const by = fc.constantFrom('export' as const, 'extension' as const)
const runs = { numRuns: 40, seed: 1 }

let store: TestStore
let count = 0
beforeAll(async () => {
  store = await testStore()
})
afterAll(() => store[Symbol.asyncDispose]())

const treeOf = async (key: string) =>
  store.library.tree(await store.library.find({ ...store.account, scope: everything }, store.idOf({ source: 'chatgpt', key })))

/** The provider's ids on the active path, and the number of other messages. */
async function shown(key: string): Promise<{ path: string[]; branches: number }> {
  const tree = await treeOf(key)
  const path = (await store.library.indexed(tree)).index.path()
  const messages = await store.library.messages(tree, path.slice(0, path.length))
  // Exports and repairs follow the messages' own parents.
  expect(messages.map(({ parent }) => parent)).toEqual([null, ...messages.slice(0, -1).map(({ id }) => id)])
  return { path: messages.map(({ id }) => id), branches: tree.row.branches }
}
const whole = (path: readonly Written[]) => ({ path: path.map(({ id }) => id), branches: 0 })

async function importBoth(older: ExportSource, later: ExportSource, isReversed: boolean) {
  const [first, second] = isReversed ? [later, older] : [older, later]
  const ids = [(await store.run(first)).id, (await store.run(second)).id] as const
  return isReversed ? { older: ids[1], later: ids[0] } : { older: ids[0], later: ids[1] }
}

describe('a later copy without system and tool records', () => {
  it('keeps the records on the path, until the import that brought them is undone', () =>
    fc.assert(
      fc.property(
        fc.record({ turns, older: by, later: by, isReversed: fc.boolean(), grows: fc.boolean(), undoesOlder: fc.boolean() }),
        async ({ turns, older, later, isReversed, grows, undoesOlder }) => {
          const key = `chat-${count++}`
          const rich = [opening, ...turns.flat()]
          const added: Written[] = grows ? (turnsOf([...turns.map(() => []), ['answer']]).at(-1) ?? []) : []
          // Only a message that both copies have shows where the records belong.
          fc.pre(!grows || rich.at(-1)?.kind === 'answer')
          const poor = [...rich.filter(isSaid), ...added]
          const ids = await importBoth(copyOf(key, rich, 100, older), copyOf(key, poor, grows ? 200 : 100, later), isReversed)
          expect(await shown(key)).toEqual(whole([...rich, ...added]))
          await store.undo(undoesOlder ? ids.older : ids.later)
          expect(await shown(key)).toEqual(whole(undoesOlder ? poor : rich))
        },
      ),
      runs,
    ))

  it('leaves a deleted, edited, retried or undone turn off the path, with its records', () =>
    fc.assert(
      fc.property(
        fc.record({
          turns,
          at: fc.nat(),
          change: fc.constantFrom('deleted', 'edited', 'retried', 'undone'),
          later: by,
          isReversed: fc.boolean(),
        }),
        async ({ turns, at, change, later, isReversed }) => {
          const key = `chat-${count++}`
          const changed = change === 'undone' ? turns.length - 1 : at % turns.length
          const [prompt, ...reply] = turns[changed] ?? []
          const answer: Written = { id: 'new answer', kind: 'answer' }
          const rest: Written[] = {
            deleted: turns.slice(changed + 1).flat(),
            edited: [{ id: 'new prompt', kind: 'prompt' as const }, answer],
            retried: prompt ? [prompt, answer] : [],
            undone: [],
          }[change]
          const poor = [...turns.slice(0, changed).flat(), ...rest].filter(isSaid)
          await importBoth(copyOf(key, [opening, ...turns.flat()], 100), copyOf(key, poor, 200, later), isReversed)
          const { path } = await shown(key)
          expect(path.filter((id) => /prompt|answer/.test(id))).toEqual(poor.map(({ id }) => id))
          expect(reply.filter(({ id }) => path.includes(id))).toEqual([])
        },
      ),
      runs,
    ))

  it('shows the same path after further copies and a rebuild', async () => {
    const rich = [opening, ...turnsOf([replies[4] ?? [], replies[5] ?? []]).flat()]
    for (const path of [rich.filter(isSaid), rich, rich.filter((one) => one.kind !== 'system'), rich.filter(isSaid)])
      await store.run(copyOf('thrice', path, 100))
    expect(await shown('thrice')).toEqual(whole(rich))
    await store.rebuild()
    expect(await shown('thrice')).toEqual(whole(rich))
  })

  it.each([false, true])('keeps the research report that ends an unchanged conversation (reversed: %s)', async (isReversed) => {
    const key = `chat-${count++}`
    const rich = turnsOf([['answer'], ['call', 'report']]).flat()
    await importBoth(copyOf(key, rich, 100), copyOf(key, rich.filter(isSaid), 100), isReversed)
    expect(await shown(key)).toEqual(whole(rich))
  })

  it('does not end with a turn whose prompt the later copy lacks', async () => {
    const rich = turnsOf([['answer'], ['call', 'report']]).flat()
    await importBoth(copyOf('undone', rich, 100), copyOf('undone', rich.slice(0, 2), 100), false)
    expect((await shown('undone')).path).toEqual(['prompt-0-0', 'answer-0-1'])
  })

  it.each(['picture', 'report'] as const)('does not end with a %s that may have been retried since', async (kind) => {
    const rich = turnsOf([['call', kind]]).flat()
    await importBoth(copyOf(kind, rich, 100), copyOf(kind, rich.filter(isSaid), 200), false)
    expect((await shown(kind)).path).toEqual(['prompt-0-0'])
  })
})

it('leaves a picture off the path when a later copy with other tool records lacks it', async () => {
  const rich = turnsOf([replies[5] ?? [], replies[2] ?? []]).flat()
  const later = rich.filter(({ id }) => !/^(?:call|picture)-0/.test(id))
  await importBoth(copyOf('removed', rich, 100), copyOf('removed', later, 200), false)
  expect(await shown('removed')).toEqual({ ...whole(later), branches: 2 })
  expect((await treeOf('removed')).entries.map(({ id }) => id)).toContain(messageKeyFor('picture-0-2'))
})
