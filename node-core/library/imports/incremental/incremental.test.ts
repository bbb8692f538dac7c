import { appendFileSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { testFolder } from '../../../../tests/kit/cleanup.ts'
import { sized } from '../../../../tests/kit/soak.ts'
import { session, turn } from '../../../../tests/kit/store/folders.ts'
import { jsonLines } from '../../../../tests/kit/store/importing.ts'
import { testStore } from '../../../../tests/kit/store/store.ts'
import { loadState, rowColumns, type StoredRow } from '../../conversations/index.ts'
import { memorySpool } from '../reading/archives/spool.ts'
import { openSource } from '../reading/source.ts'
import { type RunDeps, runImport } from '../run.ts'
import { claudeWriter, codexWriter, SESSION_ID } from './sessions.fixture.ts'

async function library(folder = testFolder()) {
  const store = await testStore()
  const { signal } = new AbortController()
  return {
    store,
    folder,
    [Symbol.asyncDispose]: () => store[Symbol.asyncDispose](),
    put(name: string, content: string | Buffer, secondsAgo = 0): void {
      const path = join(folder, name)
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, content)
      utimesSync(path, 1, store.clock.now() / 1000 - secondsAgo)
    },
    /** `whole` has the keys of the conversations that were read whole. */
    async run(options: Partial<RunDeps> = {}) {
      await using source = await openSource([{ kind: 'folder', path: folder }], memorySpool(0))
      const id = store.random(16)
      const intake = store.intake(id)
      const whole: string[] = []
      const add: typeof intake.add = (conversation) => {
        whole.push(conversation.key)
        return intake.add(conversation)
      }
      const put: RunDeps['store'] = async (bytes) => (await store.blobs.put(store.account.did, bytes, signal)).id
      const deps = { source, intake: { ...intake, add }, records: store.sessionRecords(), store: put, clock: store.clock }
      return { id, whole, report: await runImport({ ...deps, onFormat() {}, onProgress() {}, ...options }, signal) }
    },
    undo: (id: Uint8Array) => store.writer.append(store.account.id, [{ type: 'imports.undone', parts: [{ import: id }] }]),
    /** Every field, and the hash of every message's whole content. */
    async content() {
      const row = await store.reader.get<StoredRow>(`SELECT ${rowColumns} FROM conversation WHERE state = 0`)
      const state = row && (await loadState(store.reader, store.account.id, store.keys, row))
      return {
        messages: state?.entries.map(({ id, parent, hash }) => `${id} ${parent} ${hash}`).sort(),
        fields: Object.fromEntries(Object.entries(state?.registers ?? {}).map(([name, [value]]) => [name, value])),
        blobs: state?.blobs,
        hits: (await store.call('search.find', { q: 'heddles' })).total,
      }
    },
  }
}
type Library = Awaited<ReturnType<typeof library>>
const withoutRecords = { records: { find: async () => undefined, save: async () => {} } }

async function expectAsFresh(grown: Library): Promise<void> {
  await using fresh = await library(grown.folder)
  await fresh.run()
  expect(await grown.content()).toEqual(await fresh.content())
}

describe('importing the same folder again', () => {
  it('reports unchanged sessions as a whole read does, without reading them', async () => {
    await using one = await library()
    const codex = codexWriter()
    one.put('p/s1.jsonl', `${session('s1', 'Warp')}{"cut\n${jsonLines({ type: 'novel', text: 'words' })}`)
    one.put('p/s1/subagents/agent-a.jsonl', turn('s1', 10, 'Count', { uuid: 'a' }))
    one.put('p/photo.png', 'not a session')
    one.put(codex.file, codex.lines.join(''))
    await one.run()
    const { report, whole } = await one.run()
    expect(whole).toEqual([])
    expect(report.conversations).toMatchObject({ unchanged: 2, unreadableTotal: 1 })
    expect(report).toEqual((await one.run(withoutRecords)).report)
  })

  it('keeps a skipped session when its first import is undone', async () => {
    await using one = await library()
    one.put('s1.jsonl', session('s1', 'Warp'))
    const { id } = await one.run()
    expect((await one.run()).whole).toEqual([])
    await one.undo(id)
    await expectAsFresh(one)
  })

  it.for(['undone', 'deleted', 'read by an older version'])('reads an unchanged session that was %s', async (how) => {
    await using one = await library()
    one.put('s1.jsonl', session('s1', 'Warp'))
    const { id } = await one.run({ records: one.store.sessionRecords(how.startsWith('read') ? '0' : '1') })
    if (how === 'undone') await one.undo(id)
    if (how === 'deleted') {
      await one.store.call('conversations.delete', {
        conversation: (await one.store.call('conversations.list', {})).items[0]?.id,
      })
      expect(await one.store.reader.all('SELECT name FROM imported_session')).toEqual([])
    }
    expect((await one.run()).whole).toEqual(['s1'])
    await expectAsFresh(one)
  })

  const other = (payload: object): string => jsonLines({ type: 'session_meta', payload: { id: 'other', ...payload } })
  it.for([
    ['p/s1/subagents/agent-a.jsonl', turn('s1', 10, 'Count', { uuid: 'a' }), ['s1']],
    ['p/agent-a.jsonl', turn('s1', 10, 'Count', { uuid: 'a' }), ['s1']],
    ['p/s1/tool-results/t.txt', 'output', ['s1']],
    ['p/s2.jsonl', session('s2', 'Weft'), ['s2']],
    ['p/summary.jsonl', jsonLines({ type: 'summary', summary: 'Warping', leafUuid: 's1-1' }), ['s1']],
    ['session_index.jsonl', jsonLines({ id: SESSION_ID, thread_name: 'Cloth' }), [SESSION_ID]],
    ['rollout-subagent.jsonl', other({ thread_source: 'subagent', parent_thread_id: SESSION_ID }), [SESSION_ID]],
    ['rollout-fork.jsonl', other({ history_base: { thread_id: SESSION_ID, end_ordinal_exclusive: 3 } }), [SESSION_ID, 'other']],
  ] as const)('reads only the sessions that a new %s belongs to', async ([name, content, expected]) => {
    await using one = await library()
    const codex = codexWriter()
    one.put('p/s1.jsonl', session('s1', 'Warp'))
    one.put(codex.file, codex.lines.join(''))
    await one.run()
    one.put(name, content)
    expect((await one.run()).whole.sort()).toEqual(expected)
  })
})

it('imports the newest session first', async () => {
  await using one = await library()
  for (const [id, age] of Object.entries({ a: 200, b: 0, c: 100 })) one.put(`${id}.jsonl`, session(id, 'Warp'), age)
  expect((await one.run()).whole).toEqual(['b', 'c', 'a'])
})

describe.for([
  ['Claude Code', claudeWriter],
  ['Codex', codexWriter],
] as const)('a growing session of %s', ([, newWriter]) => {
  async function started() {
    const [one, writer] = [await library(), newWriter()]
    const save = (change = (text: string) => text): void => one.put(writer.file, change(writer.lines.join('')))
    save()
    const { id } = await one.run()
    writer.turn()
    return { ...one, writer, save, first: id }
  }

  it('gains each ordinary turn without a whole read', async () => {
    await using one = await started()
    for (let n = 0; n < 3; n++, one.writer.turn(n === 1 ? 'yes' : undefined)) {
      one.save()
      expect(await one.run()).toMatchObject({ whole: [], report: { conversations: { updated: 1 } } })
    }
    await one.undo(one.first)
    await expectAsFresh(one)
  })

  it('is the same after the library is rebuilt from the log', async () => {
    await using one = await started()
    one.save()
    await one.run()
    await one.store.rebuild()
    await expectAsFresh(one)
  })

  it.for([
    ['rewritten', (text: string) => text.replace('heddles', 'treadle')],
    ['cut', (text: string) => text.split(/(?<=\n)/, 7).join('')],
  ] as const)('is read whole when it was %s', async ([, change]) => {
    await using one = await started()
    one.save(change)
    expect((await one.run()).whole).toEqual([SESSION_ID])
  })

  it('waits for the end of a half-written line', async () => {
    await using one = await started()
    one.save((text) => text.slice(0, -20))
    expect(await one.run({ isWatched: true })).toMatchObject({ whole: [], report: { warnings: [] } })
    appendFileSync(join(one.folder, one.writer.file), one.writer.lines.join('').slice(-20))
    expect((await one.run({ isWatched: true })).whole).toEqual([])
    await expectAsFresh(one)
  })

  it('has each turn once if the node stopped between storing a turn and its checkpoint', async () => {
    await using one = await started()
    one.save()
    await one.run({ records: { ...one.store.sessionRecords(), save: async () => {} } })
    one.writer.turn()
    one.save()
    await one.run()
    await expectAsFresh(one)
  })

  it('equals a fresh import, wherever its reads fell', async () => {
    const step = fc.record({ kind: fc.noBias(fc.nat(1000)), pick: fc.nat(100), startsTurn: fc.boolean(), unwritten: fc.nat(600) })
    let appends = 0
    await fc.assert(
      fc.property(fc.array(step, { minLength: 1, maxLength: 20, size: 'max' }), fc.boolean(), async (steps, queues) => {
        await using one = await library()
        await using reread = await library(one.folder)
        const writer = newWriter({ queues })
        let size = Buffer.byteLength(writer.lines.join(''))
        for (const [at, { kind, pick, startsTurn, unwritten }] of steps.entries()) {
          if (startsTurn) writer.turn()
          writer.steps[kind % writer.steps.length]?.(pick)
          const bytes = Buffer.from(writer.lines.join(''))
          size = Math.max(size, bytes.length - (at === steps.length - 1 ? 0 : unwritten))
          one.put(writer.file, bytes.subarray(0, size))
          const { whole, report } = await one.run({ isWatched: true })
          if (whole.length === 0) appends++
          expect(report.messages).toEqual((await reread.run({ isWatched: true, ...withoutRecords })).report.messages)
          expect(await one.content()).toEqual(await reread.content())
        }
        if (!queues) await expectAsFresh(one)
      }),
      { numRuns: sized(5, 100) },
    )
    expect(appends).toBeGreaterThan(0)
  })
})

it('parses only the end of a session with a finished subagent, until the session changes its folder', async () => {
  await using one = await library()
  let text = ' '.repeat(70_000).concat(turn('s1', 2, 'Weft'))
  one.put('s1/subagents/agent-a.jsonl', turn('s1', 0, 'Count', { uuid: 'a' }))
  const reads: number[] = []
  for (const more of ['', turn('s1', 4, 'Shed'), turn('s1', 6, 'Dye').replaceAll('/loom', '/vat')]) {
    text += more
    one.put('s1.jsonl', session('s1', 'Warp the loom for a twill') + text)
    reads.push((await one.run()).whole.length)
    await expectAsFresh(one)
  }
  expect(reads).toEqual([1, 0, 1])
})

it('counts no branch when a turn continues after a copy of an earlier prompt', async () => {
  await using one = await library()
  const { file, lines, turn, steps } = claudeWriter({ queues: true })
  turn()
  const [call, enqueue] = [steps[0], steps.at(-2)]
  for (const step of [() => lines.push(lines[5]), enqueue, call]) {
    step(0)
    one.put(file, lines.join(''))
    expect((await one.run({ isWatched: true })).report.messages.branches).toBe(0)
  }
})
