import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { sized, testSeed } from '../../../tests/kit/soak.ts'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { defineCollection } from './collection.ts'
import { both, byField, either, highest, lastWriter } from './merge.ts'
import { createRecords } from './records.ts'

const schema = z.object({ name: z.string(), bio: z.string(), isLocked: z.boolean(), isListed: z.boolean() })
const first = { name: '', bio: '', isLocked: false, isListed: false }
const profiles = defineCollection({
  name: 'test.profile',
  source: 'none',
  subject: 'person',
  schema,
  merge: byField<z.output<typeof schema>>({ isLocked: either, isListed: both }),
  deletionWins: true,
})
/** Writes as releases up to 0.7.0 do. */
const asReleased = defineCollection({
  name: profiles.name,
  source: 'none',
  subject: 'person',
  schema,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

function computerOf(store: TestStore) {
  const { reader, account, keys, writer } = store
  const records = createRecords({ reader, account: account.id, keys: () => keys, self: () => account, append: writer.append })
  return {
    store,
    records,
    read: (key = 'k') => records.get(profiles, key),
    edit: (change: object, key = 'k', collection = profiles) =>
      records.update(async (batch) => batch.put(collection, key, { ...first, ...(await batch.get(collection, key)), ...change })),
    remove: (key = 'k') => records.update((batch) => batch.delete(profiles, key)),
  }
}
type Computer = ReturnType<typeof computerOf>

async function pull(to: Computer, from: Computer) {
  const outcomes = await to.store.writer.accept(1, await eventsOf(from.store), 'none')
  expect(outcomes.flatMap(({ code }) => code ?? [])).toEqual([])
}
async function computers() {
  const store = await testStore()
  const stores = [store, await testStore({ replicaOf: store }), await testStore({ replicaOf: store, seed: 'third' })]
  const all = stores.map(computerOf) as [Computer, Computer, Computer]
  const [a, b, c] = all
  async function sync() {
    for (const other of [b, c]) await pull(a, other)
    for (const other of [b, c]) await pull(other, a)
  }
  await sync()
  return {
    a,
    b,
    c,
    all,
    sync,
    async [Symbol.asyncDispose]() {
      for (const one of stores) await one[Symbol.asyncDispose]()
    },
  }
}

it('keeps concurrent changes to different fields, also one that loosens', async () => {
  await using world = await computers()
  const { a, b, sync } = world
  await a.edit({ isLocked: true })
  await sync()
  await a.edit({ isLocked: false, name: 'Ada' })
  await b.edit({ bio: 'new' })
  await sync()
  for (const one of world.all) expect(await one.read()).toEqual({ ...first, name: 'Ada', bio: 'new' })
})

it('hides an edit that lost to a deletion until it is erased', async () => {
  await using world = await computers()
  const { a, b, sync } = world
  await a.edit({})
  await sync()
  await a.remove()
  for (const bio of ['one', 'two']) await b.edit({ bio })
  await sync()
  expect([await b.read(), await b.records.getMany(profiles, ['k']), await b.records.all(profiles)]).toEqual([
    undefined,
    [undefined],
    [],
  ])
  const overruled = await b.records.overruled()
  expect(overruled).toMatchObject([{ collection: profiles.name, key: 'k', value: { bio: 'two' }, isGone: true }])
  await b.records.update((batch) => overruled.forEach(batch.erase))
  await sync()
  for (const { records } of world.all) expect([await records.count(profiles), await records.overruled()]).toEqual([0, []])
})

it('lets an earlier release write a record again after its deletion', async () => {
  await using world = await computers()
  const { a, b, sync } = world
  await a.edit({})
  await a.remove()
  await sync()
  await b.records.update((batch) => batch.add(asReleased, 'k', { ...first, name: 'again' }))
  await sync()
  expect([await a.read(), await a.records.count(profiles)]).toEqual([{ ...first, name: 'again' }, 1])
})

it('takes the stricter value if a version of an earlier release does not say what it changed', async () => {
  await using world = await computers()
  const { a, b, sync } = world
  await a.edit({ isListed: true }, 'k', asReleased)
  await sync()
  await a.edit({ isLocked: true, isListed: false })
  await b.edit({ bio: 'new' }, 'k', asReleased)
  await sync()
  expect(await a.read()).toMatchObject({ isLocked: true, isListed: false })
})

const computer = fc.constantFrom(0, 1, 2)
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ on: computer, from: computer }) },
  { weight: 4, arbitrary: fc.record({ on: computer, field: fc.constantFrom('name', 'bio', 'isLocked', 'isListed') }) },
)
const runs = { seed: testSeed, numRuns: sized(15, 500) }

it('gives each field a value that no other change has replaced, and the stricter of several', async () => {
  let world = await computers()
  let count = 0
  await fc.assert(
    fc.property(fc.array(step, { minLength: 4, maxLength: 14 }), async (steps) => {
      // Each sync sends the whole log, so a short one is cheaper.
      if (++count % 5 === 0) {
        await world[Symbol.asyncDispose]()
        world = await computers()
      }
      const key = `k${count}`
      await world.a.edit({}, key)
      await world.sync()
      type Change = { field: string; value: unknown; saw: Set<Change> }
      const known = world.all.map(() => new Set<Change>())
      for (const [index, one] of steps.entries()) {
        const [actor, seen] = [world.all[one.on], known[one.on] as Set<Change>]
        if ('from' in one) {
          await pull(actor, world.all[one.from])
          for (const change of known[one.from] ?? []) seen.add(change)
        } else {
          const before = (await actor.read(key))?.[one.field]
          const value = typeof before === 'boolean' ? !before : `text ${index}`
          await actor.edit({ [one.field]: value }, key)
          seen.add({ field: one.field, value, saw: new Set(seen) })
        }
      }
      await world.sync()
      const changes = [...new Set(known.flatMap((seen) => [...seen]))]
      const latest = (field: keyof typeof first) => {
        const own = changes.filter((change) => change.field === field)
        return own.length > 0
          ? own.filter((change) => !own.some(({ saw }) => saw.has(change))).map(({ value }) => value)
          : [first[field]]
      }
      const merged = (await world.a.read(key)) ?? expect.unreachable()
      for (const other of world.all) expect(await other.read(key)).toEqual(merged)
      for (const field of ['name', 'bio', 'isLocked', 'isListed'] as const) expect(latest(field)).toContain(merged[field])
      expect(merged).toMatchObject({ isLocked: latest('isLocked').includes(true), isListed: !latest('isListed').includes(false) })
    }),
    runs,
  )
  await world[Symbol.asyncDispose]()
})

it('keeps a record only if someone wrote it after seeing every deletion that nobody undid', async () => {
  const action = fc.record({ on: computer, from: computer, kind: fc.constantFrom('pull', 'pull', 'write', 'write', 'delete') })
  await fc.assert(
    fc.property(fc.array(action, { minLength: 3, maxLength: 12 }), async (steps) => {
      await using world = await computers()
      await world.a.edit({})
      await world.sync()
      const known = world.all.map(() => new Set<number>())
      const writes = [new Set<number>()]
      for (const [index, { on, from, kind }] of steps.entries()) {
        const [actor, seen] = [world.all[on], known[on] as Set<number>]
        if (kind === 'pull') {
          await pull(actor, world.all[from])
          for (const deletion of known[from] ?? []) seen.add(deletion)
        } else if (kind === 'write') {
          await actor.edit({ name: `text ${index}` })
          writes.push(new Set(seen))
        } else if (await actor.read()) {
          await actor.remove()
          seen.add(index)
        }
      }
      await world.sync()
      const deletions = known.flatMap((seen) => [...seen])
      const merged = await world.a.read()
      for (const { records } of world.all)
        expect((await records.all(profiles)).map(({ value }) => value)).toEqual(merged ? [merged] : [])
      if (writes.some((saw) => deletions.every((one) => saw.has(one)))) expect(merged).toBeDefined()
      if (deletions.some((one) => !writes.some((saw) => saw.has(one)))) expect(merged).toBeUndefined()
    }),
    runs,
  )
})

it('gives the same result in any order for the rules that ignore the time', async () => {
  const flags = fc.array(fc.boolean(), { minLength: 1 })
  await fc.assert(
    fc.property(flags, fc.array(fc.integer(), { minLength: 1 }), (values, numbers) => {
      expect(values.reduce((a, b) => either(a, b))).toBe(values.includes(true))
      expect(values.reduce((a, b) => both(a, b))).toBe(!values.includes(false))
      expect(numbers.reduce(highest((number: number) => number))).toBe(Math.max(...numbers))
    }),
    { seed: testSeed },
  )
})

it('takes the last writer’s value if two have the same rank', () => {
  expect(highest((text: string) => text.length)('older', 'newer')).toBe('newer')
})

it('leaves out a field that one version removed', () => {
  expect(byField().combine({ bio: 'old' }, {}, { account: undefined, changedBy: () => 'newer' })).toStrictEqual({})
})
