/** Two node processes: the delivery commands, and crashes in the middle of delivery. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { newMachine } from '../../kit/nodes/machine.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'

const pendingOf = async ({ call }: ProcessNode) => (await call('delivery.status', {})).pending
let alice: ProcessNode
let bob: ProcessNode
beforeAll(async () => {
  ;[alice, bob] = await Promise.all([userOn(await newMachine(), 'alice'), userOn(await newMachine(), 'bob')])
})
afterAll(() => Promise.all([alice, bob].map(({ machine }) => machine[Symbol.asyncDispose]())))

it('delivers every share exactly once when the sending or the receiving node is killed during delivery', async () => {
  const [{ link }, { link: toBob }] = [
    (await alice.machine.done(['invite', '--json'])).json(),
    await bob.call('delivery.invite', {}),
  ]
  await bob.call('people.follow', { who: link })
  await expect.poll(async () => (await pendingOf(bob)) + (await pendingOf(alice)), longPoll).toBe(0)
  const { id: conversation } = await alice.call('library.capture', { text: 'How do tides work?' })
  const feed = async () => (await bob.call('feed.list', { limit: 100 })).items.map(({ id }) => id).sort()
  const shared: string[] = []

  for (const victim of [bob, alice]) {
    const before = shared.length
    // A backlog builds up, so that the kill comes while it is being delivered.
    await bob.kill()
    for (let n = 0; n < 25; n++)
      shared.push((await alice.call('shares.create', { items: [conversation], policy: { people: [toBob] } })).id)
    await bob.start()
    await alice.call('delivery.retry', {})
    await expect.poll(async () => (await feed()).length, { ...longPoll, interval: 1 }).toBeGreaterThan(before)
    await victim.kill()
    await victim.start()
    await alice.call('delivery.retry', {})
    await expect.poll(() => pendingOf(alice), longPoll).toBe(0)
    expect(await feed()).toEqual(shared.toSorted())
  }
  expect((await alice.machine.done(['delivery'])).stdout).toBe('0 pending, 0 failed\n')
  expect(alice.output() + bob.output()).not.toMatch(/did:key|tides|alice/)
})

it('the federation connectivity check fails in both directions after one of two nodes blocks the other node’s domain', async () => {
  expect(alice.output()).toContain('Warning: loopback peers are allowed')
  expect((await alice.machine.done(['home'])).stdout).toContain('(this node)')
  expect((await alice.machine.done(['doctor', 'federation', `bob@${bob.host}`])).stdout).toMatch(/ok +handshake/)
  await writeFile(join(bob.machine.folder, 'blocks.csv'), '127.0.0.1\n')
  await bob.machine.done(['domain', 'import', 'blocks.csv'])
  expect((await bob.machine.done(['domain', 'list'])).stdout).toBe('block  127.0.0.1\n')
  expect(await alice.machine.vivim(['doctor', 'federation', bob.host])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('Ask its operator'),
  })
  expect((await bob.call('delivery.diagnose', { host: alice.host })).checks.at(-1)).toMatchObject({
    name: 'domain',
    status: 'failed',
  })
})
