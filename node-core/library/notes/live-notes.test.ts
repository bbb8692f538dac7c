import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import * as Y from 'yjs'
import { timers } from '../../../tests/kit/clock.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { callOf, notePage, settled } from '../../../tests/kit/sync/note-pages.ts'
import { createLiveNotes, type LiveNotes } from './live-notes.ts'
import { saveDelays } from './live-room.ts'

async function opened(given: Partial<Parameters<typeof createLiveNotes>[0]> = {}) {
  const store = await testStore()
  const time = timers()
  const errors: unknown[] = []
  const { reader, keyring, accountOf, random, writer } = store
  const live: LiveNotes = createLiveNotes({
    reader,
    keysOf: keyring.keysOf,
    accountOf,
    random,
    append: async (account, changes) => {
      const done = await writer.append(account, changes)
      live.touched(account)
      return done
    },
    nameOf: () => 'a browser',
    after: time.after,
    onError: (error) => void errors.push(error),
    ...given,
  })
  return { store, live, time, errors, note: await store.call('notes.create', { text: 'begin' }) }
}
const written = async (store: TestStore) => (await store.events()).filter((type) => type === 'library.note-written').length

describe('a note that is open on several devices', () => {
  it('shows an edit on every device immediately, and saves one log event per editor after a pause in typing', async () => {
    const { store, live, time, note } = await opened()
    const [one, two] = [await notePage(store, live, note.id, 1), await notePage(store, live, note.id, 2)]
    for (const letter of 'hello ') one.shared.insert(one.shared.length - 5, letter)
    two.shared.insert(two.shared.length, ' end')
    await settled()
    expect([one.shared.toString(), two.shared.toString()]).toEqual(['hello begin end', 'hello begin end'])
    expect(await written(store)).toBe(1)
    time.advance(saveDelays.rest - 1)
    await settled()
    expect(await written(store)).toBe(1)
    time.advance(1)
    await settled()
    expect(await written(store)).toBe(3)
    expect((await store.call('notes.get', { note: note.id })).text).toBe('hello begin end')
    expect(one.received.at(-1)).toEqual({ event: 'saved', data: { count: 7 } })
  })

  it('is saved periodically when a user types without pausing', async () => {
    const { store, live, time, note } = await opened()
    const one = await notePage(store, live, note.id, 1)
    for (let n = 0; n < 25; n++) {
      one.shared.insert(0, `${n} `)
      await settled()
      time.advance(1000)
      await settled()
    }
    expect(await written(store)).toBe(1 + 2)
  })

  it('merges an update made through the notes API with an open editor’s unsaved text', async () => {
    const { store, live, note } = await opened()
    const one = await notePage(store, live, note.id, 1)
    one.shared.insert(0, 'mine ')
    await settled()
    await store.call('notes.update', { note: note.id, text: 'begin theirs', revision: note.revision })
    live.touched(store.account.id)
    await settled()
    expect(one.shared.toString()).toBe('mine begin theirs')
    await one.save()
    expect((await store.call('notes.get', { note: note.id })).text).toBe('mine begin theirs')
  })

  it('sends open editors a “deleted” event when the note is deleted, and cannot be opened again', async () => {
    const { store, live, note } = await opened()
    const one = await notePage(store, live, note.id, 1)
    one.shared.insert(0, 'late ')
    await store.call('notes.delete', { note: note.id })
    live.touched(store.account.id)
    await settled()
    expect(one.received.at(-1)).toEqual({ event: 'deleted', data: {} })
    await live.close()
    expect(await written(store)).toBe(1)
    await expect(notePage(store, live, note.id, 2)).rejects.toMatchObject({ code: 'not-found' })
  })

  it('stays editable while the database is rebuilt from the event log, although other notes cannot be opened meanwhile', async () => {
    const { store, live, note } = await opened()
    const one = await notePage(store, live, note.id, 1)
    const other = await store.call('notes.create', { text: 'closed' })
    one.shared.insert(0, 'typed ')
    await store.storage.transaction(async (tx) => {
      await tx.run('DELETE FROM note', [])
      await tx.run("UPDATE projection SET position = 0 WHERE name = 'library'", [])
    })
    live.touched(store.account.id)
    await settled()
    one.shared.insert(0, 'all ')
    await expect(notePage(store, live, other.id, 2)).rejects.toMatchObject({ code: 'unavailable' })
    await one.save()
    await store.rebuild()
    live.touched(store.account.id)
    await settled()
    expect(one.received.map(({ event }) => event)).not.toContain('deleted')
    expect((await store.call('notes.get', { note: note.id })).text).toBe('all typed begin')
    await notePage(store, live, other.id, 2)
  })

  it('is saved with its full text when its database row was removed during editing', async () => {
    const { store, live, note } = await opened()
    const one = await notePage(store, live, note.id, 1)
    one.shared.insert(0, 'my ')
    await one.save()
    await store.storage.transaction((tx) => tx.run('DELETE FROM note', []))
    live.touched(store.account.id)
    await settled()
    one.shared.insert(0, 'all ')
    await one.save()
    expect((await store.call('notes.get', { note: note.id })).text).toBe('all my begin')
  })

  it('sends a joining editor the other editors’ cursor positions, and a “left” event when an editor disconnects', async () => {
    const { store, live, note } = await opened()
    const one = await notePage(store, live, note.id, 1)
    const caret = { anchor: 'AAA', head: 'AAB' }
    await live.handlers['notes.point']({ note: note.id, peer: one.peer, caret }, callOf(store, new AbortController().signal))
    const two = await notePage(store, live, note.id, 2)
    expect(two.received.at(-1)).toMatchObject({
      event: 'opened',
      data: { others: [{ peer: one.peer, name: 'a browser', caret }] },
    })
    const { peer } = one
    await one.disconnect()
    await settled()
    expect(two.received.at(-1)).toEqual({ event: 'left', data: { peer } })
  })

  it('sends an “unsaved” event when a save fails, and saves the changes on a later retry', async () => {
    let full = true
    const { store, live, time, note, errors } = await opened()
    const failing = createLiveNotes({
      reader: store.reader,
      keysOf: store.keyring.keysOf,
      accountOf: store.accountOf,
      random: store.random,
      append: (account, changes) => (full ? Promise.reject(new Error('full')) : store.writer.append(account, changes)),
      nameOf: () => null,
      after: time.after,
      onError: (error) => void errors.push(error),
    })
    await live.close()
    const one = await notePage(store, failing, note.id, 1)
    one.shared.insert(0, 'kept ')
    await settled()
    time.advance(saveDelays.rest)
    await settled()
    expect(one.received.at(-1)).toEqual({ event: 'unsaved', data: { code: 'internal' } })
    await expect(one.save()).rejects.toThrow('full')
    await one.disconnect()
    await settled()
    full = false
    time.advance(saveDelays.again)
    await settled()
    expect((await store.call('notes.get', { note: note.id })).text).toBe('kept begin')
    expect(errors.length).toBeGreaterThan(0)
  })

  it('rejects a Yjs update that changes something other than the text, or that depends on an update not yet received', async () => {
    const { store, live, note } = await opened()
    const one = await notePage(store, live, note.id, 1)
    const map = new Y.Doc()
    map.getMap('note').set('a', 1)
    await expect(one.save(Y.encodeStateAsUpdate(map))).rejects.toMatchObject({ code: 'bad-request' })
    const far = new Y.Doc()
    far.getText('note').insert(0, 'unseen')
    const vector = Y.encodeStateVector(far)
    far.getText('note').insert(6, ' later')
    await expect(one.save(Y.encodeStateAsUpdate(far, vector))).rejects.toMatchObject({ code: 'conflict' })
    await live.close()
    expect((await store.call('notes.get', { note: note.id })).text).toBe('begin')
  })

  it('ends with the same text on every device after any sequence of edits, disconnections and saves', async () => {
    const step = fc.record({
      who: fc.nat(2),
      what: fc.constantFrom('write', 'write', 'write', 'delete', 'away', 'back', 'wait', 'by the way'),
      at: fc.nat(40),
      text: fc.constantFrom('a', 'word ', '語', '👩‍💻'),
      ms: fc.constantFrom(500, 2000, 10_000),
    })
    await fc.assert(
      fc.property(fc.array(step, { minLength: 5, maxLength: 40 }), async (steps) => {
        const { store, live, time, note, errors } = await opened()
        const devices = [1, 2, 3].map((client) => notePage(store, live, note.id, client))
        const all = await Promise.all(devices)
        for (const { who, what, at, text, ms } of steps) {
          const one = all[who]
          if (!one) continue
          const from = Math.min(at, one.shared.length)
          if (what === 'write') one.shared.insert(from, text)
          else if (what === 'delete') one.shared.delete(from, Math.min(3, one.shared.length - from))
          else if (what === 'away') await one.disconnect()
          else if (what === 'back') {
            if (!one.peer) await one.connect()
          } else if (what === 'wait') time.advance(ms)
          else {
            const now = await store.call('notes.get', { note: note.id })
            await store.call('notes.update', { note: note.id, text: `${now.text}!`, revision: now.revision })
            live.touched(store.account.id)
          }
          if (ms === 500) await settled()
        }
        for (const one of all) if (!one.peer) await one.connect()
        await settled()
        const texts = all.map(({ shared }) => shared.toString())
        await live.close()
        expect(new Set([...texts, (await store.call('notes.get', { note: note.id })).text]).size).toBe(1)
        expect(errors).toEqual([])
      }),
      { numRuns: 30 },
    )
  })
})
