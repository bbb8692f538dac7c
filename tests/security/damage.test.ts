/** Damage costs only what it held, opens nothing, and can be repaired. */
import { existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, utimesSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { verifyBackup } from '../../node-core/account/backup/chain.ts'
import { systemClock, systemRandom } from '../../node-core/adapters/clock.ts'
import { restoreBackup } from '../../node-core/app/restore/restore.ts'
import type { Writer } from '../../node-core/base/writer.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { libraryTables } from '../../node-core/library/conversations/index.ts'
import { parseEnvelope, signEnvelope } from '../../node-core/log/encoding/envelope.ts'
import { fileFolder, forTest, testFolder } from '../kit/cleanup.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { type SocialNode, type SocialOptions, settled, socialNode } from '../kit/nodes/social-node.ts'
import { sized } from '../kit/soak.ts'
import { newKey } from '../kit/social/strangers.ts'
import {
  blobFiles,
  chunkOfRecord,
  chunkOfType,
  clearAsFailedRebuild,
  exportOf,
  flipBit,
  flipValue,
  leavesOf,
  PAGE,
  quickWriter,
  quickWriterWith,
  readByAssistant,
  rowsIn,
  type SampleLibrary,
  sampleLibrary,
  storeIn,
  zeroPage,
} from '../kit/store/damage.ts'

type Damage = (data: string) => void

const folder = fileFolder()
let sample: SampleLibrary
beforeAll(async () => {
  sample = await sampleLibrary(folder)
}, 120_000)

const open = async (damage: Damage, options?: Parameters<SampleLibrary['open']>[2]) =>
  forTest(await sample.open(testFolder(), damage, options))
const flip =
  (sql: string): Damage =>
  (data) =>
    flipValue(data, sql)
const zero =
  (name: string): Damage =>
  (data) =>
    zeroPage(data, leavesOf(data, name)[0] ?? 0)
const all =
  (...damages: Damage[]): Damage =>
  (data) => {
    for (const damage of damages) damage(data)
  }
const importedChunks = chunkOfType('library.conversations-imported')
const messages = flip(importedChunks)
const rule = flip(chunkOfRecord('projects.project'))
const fileIn = (data: string): string => blobFiles(data)[0] ?? ''
const file: Damage = (data) => flipBit(fileIn(data), 5000)
const eventId: Damage = (data) => rowsIn(data, 'UPDATE event SET id = zeroblob(32) WHERE position = 2')
const lockedLibrary: Damage = (data) => clearAsFailedRebuild(data, 'library', libraryTables)

const run = (node: SocialNode, name: 'doctor.verify' | 'doctor.rebuild') => Array.fromAsync(node.client().events(name, {}))
const listed = async (node: SocialNode) => (await node.call('conversations.list', {})).items.length
const damageOf = (node: SocialNode) => node.call('damage.list', {})
async function restart(node: SocialNode, damage?: Damage): Promise<void> {
  await node.stop()
  damage?.(node.data)
  await node.start()
}
async function expectWhole(node: SocialNode): Promise<void> {
  expect(await damageOf(node)).toMatchObject({ items: [], paused: false })
  expect(await exportOf(node)).toEqual(sample.original)
  expect(await readByAssistant(node)).toHaveLength(sample.count - 2)
  expect((await run(node, 'doctor.verify')).filter(({ event }) => event === 'problem')).toEqual([])
}
async function expectRepair(node: SocialNode): Promise<void> {
  await node.call('damage.repair', { backup: sample.backup })
  await expectWhole(node)
}

describe('damaged content', () => {
  it('costs a rebuild only its own conversation', async () => {
    const node = await open(messages)
    await run(node, 'doctor.rebuild')
    await restart(node)
    expect(await listed(node)).toBe(sample.count - 1)
    expect(await damageOf(node)).toMatchObject({
      items: [{ kind: 'messages', title: expect.stringContaining('first') }],
      paused: false,
    })
    await expectRepair(node)
  })

  it('does not keep a store closed that an earlier rebuild left empty', async () => {
    const node = await open(all(messages, lockedLibrary))
    expect(await listed(node)).toBe(sample.count - 1)
    await expectRepair(node)
  })

  it('is still reported after the node that found it has ended', async () => {
    const node = await open(messages)
    expect((await run(node, 'doctor.verify')).at(-1)).toMatchObject({ data: { problems: 1 } })
    await restart(node)
    const { integrity, account } = await node.call('status.get', {})
    expect([integrity.state, account.incomplete]).toEqual(['damaged', undefined])
    expect((await node.call('problems.list', {})).items[0]).toMatchObject({ kind: 'damage' })
  })

  it('appears as a placeholder in its conversation', async () => {
    const { items } = await (await open(messages)).call('conversations.units', { conversation: sample.first })
    expect(items.map(({ name }) => name)).toEqual(['awaited', 'awaited'])
  })

  it.for<[string, Damage]>([
    ['a chunk', messages],
    ['a changed file', file],
    ['a cut file', (data) => truncateSync(fileIn(data), statSync(fileIn(data)).size - 9)],
    ['a missing file', (data) => rmSync(fileIn(data))],
  ])('leaves the other sessions in the brief: %s', async ([, damage]) => {
    const node = await open(damage)
    const { text } = await node.call('agents.brief', { folder: '/code/app' })
    expect(text).toMatch(/claude-code "Explain the [a-j] /)
    expect(text).toContain('is damaged')
    await expectRepair(node)
  })

  it('leaves the list when its conversation is deleted', async () => {
    const node = await open(all(messages, file))
    await run(node, 'doctor.verify')
    for (const conversation of [sample.first, sample.long]) await node.call('conversations.delete', { conversation })
    expect(await node.context.reader.all('SELECT kind FROM damage')).toEqual([])
  })

  it('keeps the files that only it names', async () => {
    const ofLong = 'SELECT k.sealed FROM blob_use u JOIN contribution c USING (conversation) JOIN chunk k ON k.id = c.chunk'
    const node = await open(flip(ofLong))
    await run(node, 'doctor.rebuild')
    await restart(node, (data) => utimesSync(fileIn(data), 1, 1))
    await node.node.idle()
    expect(blobFiles(node.data)).toHaveLength(1)
  })

  it.for([
    [29, 0],
    [31, 1],
  ] as const)('is found in the background after a month: day %i', async ([days, found]) => {
    const clock = { now: () => systemClock.now() + days * 86_400_000, monotonic: systemClock.monotonic }
    const timers: (() => void)[] = []
    const after: SocialOptions['after'] = (milliseconds, task) => {
      if (Math.round(milliseconds / 1000) === 120) timers.push(task)
      return () => {}
    }
    const node = await open(flip(chunkOfType('imports.started')), { clock, after })
    for (const task of timers.splice(0)) task()
    await node.node.idle()
    expect((await damageOf(node)).total).toBe(found)
  })
})

describe('a damaged index', () => {
  it.for(['conversation_updated', 'conversation', 'facet', 'record', 'record_by_sort', 'authority'])(
    'is rebuilt when a read meets a zeroed page of %s',
    async (name) => {
      const node = await open(zero(name))
      expect(await listed(node)).toBe(sample.count)
      await expectWhole(node)
    },
  )

  it('does not stop a search', async () => {
    const node = await open(
      flip('SELECT sealed FROM search_block b JOIN search_segment s ON s.id = b.segment WHERE s.state = 1 AND n = 0'),
    )
    expect((await node.call('search.find', { q: 'heron' })).items).toHaveLength(1)
  })

  it('does not stop a backup', async () => {
    const { path } = await (await open(zero('contribution_import'))).call('backups.create', { path: testFolder() })
    expect((await verifyBackup(path, sample.backup.phrase)).manifest.damaged).toBe(0)
  })
})

describe('lost data', () => {
  it.for<[string, string, Damage]>([
    ['a Private project', 'rule', rule],
    ['a Private conversation', 'rule', flip(chunkOfRecord('projects.conversation'))],
    ['the profile', 'rule', flip(chunkOfRecord('people.profile'))],
    ['a deletion', 'deletion', flip(chunkOfType('library.conversation-deleted'))],
    ['a grant', 'device', flip(chunkOfType('device.granted', 'DESC'))],
    ['the first event', 'device', flip(chunkOfType('account.created'))],
    ['an event’s id', 'unknown', eventId],
    ['a record whose table was cleared', 'unknown', all(rule, (data) => clearAsFailedRebuild(data, 'records', ['record']))],
  ])('is read only by the owner until it is repaired: %s', async ([, kind, damage]) => {
    const node = await open(damage)
    await run(node, 'doctor.rebuild')
    await restart(node)
    expect(await damageOf(node)).toMatchObject({ items: [{ kind }], paused: true })
    await expect(readByAssistant(node)).rejects.toMatchObject({ code: 'repair-needed' })
    expect((await node.call('agents.brief', { folder: '/notes/tax' })).text).toContain('doctor --repair')
    expect(await listed(node)).toBe(sample.count)
    expect((await node.call('account.get', {})).did).toBe(node.did)
    expect([...(await exportOf(node)).keys()].sort()).toEqual([...sample.original.keys()].sort())
    await node.call('backups.create', { path: testFolder() })
    await expectRepair(node)
  })

  it('never opens a private project to the assistant that meets the damage first', async () => {
    await expect(readByAssistant(await open(rule))).rejects.toMatchObject({ code: 'repair-needed' })
  })

  it.for<[string, Damage]>([
    ['known', all()],
    ['unknown', lockedLibrary],
  ])('keeps a session closed that lost the part with its private folder: %s', async ([, more]) => {
    const node = await open(all(flip(`${importedChunks} LIMIT 1 OFFSET 1`), more))
    await run(node, 'doctor.rebuild')
    expect(await listed(node)).toBe(sample.count)
    expect(await readByAssistant(node)).not.toContain(sample.closed[0])
  })

  it('never opens a private project because a bit of an index key flipped', async () => {
    const node = await open((data) => {
      const [page = 0] = leavesOf(data, 'record_by_sort')
      flipBit(storeIn(data), readFileSync(storeIn(data)).indexOf('projects.project', (page - 1) * PAGE) + 15)
    })
    expect(await readByAssistant(node)).toHaveLength(sample.count - 2)
  })

  it('keeps a device out whose revocation is damaged, even after the loss is accepted', async () => {
    const first = await open(all())
    const second = forTest(
      await socialNode({ prepare: pairedWith(first, { name: 'lost', kind: 'desktop' }), startWriter: quickWriter }),
    )
    await second.node.idle()
    const { device } = second.context.accountOf(second.did)
    await second.stop()
    await first.call('devices.revoke', { device })
    await restart(first, flip(chunkOfType('device.revoked')))
    await first.call('damage.accept', { total: 1 })
    await second.start()
    await second.node.idle()
    expect((await second.call('nodes.list', {})).items).toMatchObject([{ trouble: { code: 'device-revoked' } }])
  })

  it('stops pausing the account when the user accepts the loss that they saw', async () => {
    const node = await open(rule)
    await run(node, 'doctor.verify')
    await expect(node.call('damage.accept', { total: 0 })).rejects.toMatchObject({ code: 'conflict' })
    await node.call('damage.accept', { total: 1 })
    expect(await readByAssistant(node)).toHaveLength(sample.count - 1)
    expect((await run(node, 'doctor.verify')).at(-1)).toMatchObject({ data: { problems: 0 } })
    await expectRepair(node)
  })

  it('does not let a blocked person follow', async () => {
    const [node, bo] = [await open(all()), forTest(await socialNode({ handle: 'bo', startWriter: quickWriter }))]
    await bo.call('people.follow', { who: await node.invite() })
    await settled(node, bo)
    await node.call('people.block', { who: bo.did })
    await settled(node, bo)
    await restart(node, flip(chunkOfRecord('people.blocked')))
    await run(node, 'doctor.rebuild')
    await bo.call('people.follow', { who: node.did })
    await expect
      .poll(async () => (await bo.call('delivery.status', {})).items, { timeout: 15_000 })
      .toMatchObject([{ error: 'peer-failed' }])
    await expect(node.call('people.follow', { who: bo.did })).rejects.toThrow('wait for a repair')
  })

  it('makes other devices wait', async () => {
    const node = await open(rule)
    await run(node, 'doctor.verify')
    const { digest } = (await node.context.reader.get<{ digest: Uint8Array }>('SELECT digest FROM chunk ORDER BY id')) ?? {}
    const phone = {
      kind: 'session',
      account: node.did,
      session: 'phone' as never,
      device: node.did,
      capabilities: ['read'],
    } as const
    const ask = (name: string, input: object) =>
      node.node.dispatch.call(name, input, phone, { signal: new AbortController().signal })
    await expect(ask('conversations.list', {})).rejects.toMatchObject({ code: 'repair-needed' })
    await expect(node.call('sync.exchange', { cursor: null, vectorClock: {}, changes: [] })).rejects.toMatchObject({
      code: 'repair-needed',
    })
    const given = { parts: [], blobs: [] }
    expect(await ask('sync.fill', { given, wanted: { parts: [digest], blobs: [] }, after: null })).toMatchObject({ given })
  })
})

describe('a repair', () => {
  it.for([false, true])('imports only the damaged conversations from their source files (rebuilt: %s)', async (isRebuilt) => {
    const node = await open(all(messages, file), { imports: true })
    if (isRebuilt) await run(node, 'doctor.rebuild')
    expect(await node.call('damage.repair', {})).toMatchObject({ repaired: 2, total: 0 })
    await expectWhole(node)
  })

  it('gets the parts from another computer, whichever of them connects', async () => {
    const first = await open(all())
    const second = forTest(
      await socialNode({ prepare: pairedWith(first, { name: 'laptop', kind: 'desktop' }), startWriter: quickWriter }),
    )
    await expect.poll(() => blobFiles(second.data), { timeout: 30_000 }).toHaveLength(1)
    await second.node.idle()
    for (const node of [second, first]) {
      await restart(node, all(messages, rule, file))
      await node.call('damage.repair', {})
      second.node.syncNow()
      await expect.poll(async () => (await damageOf(node)).items, { timeout: 30_000 }).toEqual([])
      await node.node.idle()
      await expectWhole(node)
    }
  })

  it('loses only the rows of the zeroed pages of the log', async () => {
    const pages = rowsIn<{ pageno: number; ncell: number }>(
      sample.data,
      "SELECT pageno, ncell FROM dbstat WHERE name = 'chunk' AND pagetype = 'leaf'",
    )
    const zeroed = pages.filter((_, at) => at === 1 || at === 3)
    const node = await open(
      all(
        ...zeroed.map(
          ({ pageno }): Damage =>
            (data) =>
              zeroPage(data, pageno),
        ),
      ),
    )
    const { total } = await node.call('damage.repair', {})
    expect(total).toBeGreaterThan(1)
    expect(total).toBeLessThanOrEqual(zeroed.reduce((sum, { ncell }) => sum + ncell, 0))
    const kept = readdirSync(join(node.data, 'damaged')).map((name) => readFileSync(join(node.data, 'damaged', name)))
    expect(kept).toHaveLength(1)
    const keys = rowsIn<{ sealed: Buffer }>(sample.data, 'SELECT sealed FROM period_key')
    expect(keys.map(({ sealed }) => kept[0]?.includes(sealed))).toEqual(Array(7).fill(false))
    await expectRepair(node)
    expect(existsSync(join(node.data, 'damaged'))).toBe(false)
  })

  it('does not rebuild while an index holds the last copy of a note', async () => {
    const node = await open(all(flip(chunkOfType('library.note-written')), zero('contribution_import')))
    await node.call('damage.repair', {})
    expect(JSON.stringify(await node.call('notes.list', {}))).toContain('heron')
    await expectRepair(node)
  })

  it.for<[string, Damage]>([
    ['the row of an event is lost', (data) => rowsIn(data, 'DELETE FROM event WHERE position = 4')],
    ['a chunk’s hash has changed', (data) => rowsIn(data, 'UPDATE chunk SET digest = zeroblob(32) WHERE position = 4')],
  ])('brings everything back when %s', async ([, damage]) => {
    await expectRepair(await open(damage))
  })

  it('takes no copy of an event that is malformed, forged or from another position', async () => {
    const envelopeAt = (position: number) =>
      rowsIn<{ envelope: Buffer }>(sample.data, `SELECT envelope FROM event WHERE position = ${position}`)[0]?.envelope ??
      expect.unreachable()
    let writer: Writer | undefined
    const startWriter: typeof quickWriter = async (...call) => {
      const started = await quickWriter(...call)
      writer = started.writer
      return started
    }
    const node = await open(eventId, { startWriter })
    await run(node, 'doctor.verify')
    const { envelope } = parseEnvelope(envelopeAt(2))
    const forged = signEnvelope({ ...envelope, time: [envelope.time[0] + 1, 0] }, newKey()).bytes
    for (const copy of [Buffer.from('junk'), forged, envelopeAt(1)]) {
      await (writer ?? expect.unreachable()).restoreEvent(1, 2, copy)
      expect(await node.context.reader.all('SELECT kind, place FROM damage')).toEqual([{ kind: 'event', place: 2 }])
    }
    await expectRepair(node)
  })

  it('does not bring back a deleted conversation from an older backup when the emptied rows are lost', async () => {
    const node = await open(all())
    await node.call('conversations.delete', { conversation: sample.first })
    await node.node.idle()
    const emptied = 'SELECT id FROM chunk WHERE sealed IS NULL ORDER BY id'
    const before = await node.context.reader.all(emptied)
    await restart(node, (data) => rowsIn(data, 'DELETE FROM chunk WHERE sealed IS NULL'))
    expect(await node.call('damage.repair', { backup: sample.backup })).toMatchObject({ repaired: 0, total: 0 })
    expect(await node.context.reader.all(emptied)).toEqual(before)
    expect(await listed(node)).toBe(sample.count - 1)
  })

  it('changes nothing in a file whose account is unreadable', async () => {
    const data = testFolder()
    let before = Buffer.alloc(0)
    const remember: Damage = () => {
      before = readFileSync(storeIn(data))
    }
    await expect(sample.open(data, all(zero('account'), remember))).rejects.toMatchObject({ code: 'storage-corrupt' })
    expect(readFileSync(storeIn(data)).equals(before)).toBe(true)
  })

  it('refuses another account’s backup', async () => {
    const [node, other] = [await open(messages), forTest(await socialNode({ startWriter: quickWriter }))]
    const { path } = await other.call('backups.create', { path: testFolder() })
    for (const { phrase } of [sample.backup, await other.call('account.phrase', {})])
      await expect(node.call('damage.repair', { backup: { path, phrase } })).rejects.toMatchObject({ code: 'phrase-mismatch' })
    await expectRepair(node)
  })

  it('loses nothing if every write fails from some commit on', async () => {
    let left = Infinity
    function atCommit(): void {
      if (--left < 0) throw new VivimError('storage-full')
    }
    for (let steps = 0, isDone = false; !isDone; steps += sized(13, 1)) {
      await using node = await sample.open(testFolder(), all(messages, rule, file), { startWriter: quickWriterWith(atCommit) })
      left = steps
      isDone = await node.call('damage.repair', { backup: sample.backup }).then(Boolean, () => false)
      await restart(node, () => {
        left = Infinity
      })
      expect(await listed(node)).toBeGreaterThanOrEqual(sample.count)
      expect(await readByAssistant(node).catch(() => [])).not.toContain(sample.closed[0])
      await expectRepair(node)
    }
  }, 120_000)
})

describe('backups of damaged data', () => {
  async function backUpAccount(node: SocialNode): Promise<string> {
    const path = join(testFolder(), 'account.backup')
    await writeFile(path, (await node.client().download('backups.get', { accountOnly: true })).bytes)
    return path
  }

  it.for<[string, Damage]>([
    ['a Private rule', rule],
    ['an event', eventId],
    ['a part that no deletion may erase', flip(chunkOfType('imports.started'))],
  ])('are refused for one account when %s is damaged', async ([, damage]) => {
    await expect(backUpAccount(await open(damage))).rejects.toMatchObject({ code: 'storage-corrupt' })
  })

  it('hold the rest of one account when only content is damaged', async () => {
    const path = await backUpAccount(await open(all(messages, file)))
    const { phrase } = sample.backup
    expect((await verifyBackup(path, phrase)).manifest.damaged).toBe(2)
    await using restored = await socialNode({
      startWriter: quickWriter,
      prepare: (dataDirectory, keychain) =>
        restoreBackup(path, {
          dataDirectory,
          keychain,
          phrase,
          clock: systemClock,
          random: systemRandom,
          device: { name: 'new', kind: 'server' },
        }),
    })
    expect(await listed(restored)).toBe(sample.count - 1)
  })

  it('keep the last good backup until the data is repaired', async () => {
    const [node, path] = [await open(all()), testFolder()]
    await node.call('backups.set-schedule', { folder: null, every: 24, keep: 1 })
    const good = await node.call('backups.create', { path })
    for (const damage of [file, messages]) {
      await restart(node, damage)
      await node.call('backups.create', { path })
    }
    expect((await verifyBackup(path, sample.backup.phrase)).manifest.damaged).toBe(2)
    expect(await node.call('damage.repair', { backup: { ...sample.backup, path } })).toMatchObject({ repaired: 2, total: 0 })
    expect(await node.call('backups.create', { path })).toMatchObject({ kind: 'whole' })
    expect([existsSync(good.path), readdirSync(path).length]).toEqual([false, 1])
  })
})
