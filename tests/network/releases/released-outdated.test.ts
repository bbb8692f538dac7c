/** The warnings about friends and own computers that run an earlier release. */
import { expect, it } from 'vitest'
import { newMachine } from '../../kit/nodes/machine.ts'
import { followNode } from '../../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../../kit/nodes/released-node.ts'
import { requires } from '../../kit/requires.ts'

const isWarned = async ({ call }: ProcessNode) =>
  (await call('problems.list', { all: true })).items.some(({ kind }) => kind === 'needs-update')

it.for([
  ['0.8.0', true],
  ['0.10.0', false],
] as const)('marks a friend on %s as outdated: %s', async ([version, isOutdated], context) => {
  await requires(context, 'release')
  await using friend = await userOn(await releasedMachine({}, releases[version]), 'bo')
  await using ada = await userOn(await newMachine(), 'ada')
  await ada.call('people.follow', { who: await friend.invite() })
  const details = () => ada.call('people.get', { person: friend.did })
  await expect.poll(details).toMatchObject({ following: 'accepted' })
  expect((await details()).outdated ?? false).toBe(isOutdated)
})

it.for([
  ['0.8.0', true, 'released'],
  ['0.9.0', true, 'current'],
  ['0.10.0', false, 'released'],
  ['0.10.0', false, 'current'],
] as const)(
  'syncs with an own computer on %s, and lists a problem (%s), when the %s one connects',
  async ([version, isOutdated, caller], context) => {
    await requires(context, 'release')
    const machines = [await releasedMachine({}, releases[version]), await newMachine()]
    const [callers, hosts] = caller === 'released' ? machines : machines.toReversed()
    await using host = await userOn(hosts, 'ada')
    await followNode(callers, host.machine, host.origin)
    await using calling = await userOn(callers, 'ada')
    for (let round = 0; round < 5; round++)
      for (const [one, other] of [
        [host, calling],
        [calling, host],
      ]) {
        const { id } = await one.call('library.capture', { text: `Round ${round} on ${one.origin}` })
        await expect.poll(async () => (await other.call('conversations.list', {})).items.map((item) => item.id)).toContain(id)
      }
    expect(await isWarned(caller === 'released' ? host : calling)).toBe(isOutdated)
  },
)

it('lists an own computer on the release as a problem while a search keeps chats private', async (context) => {
  await requires(context, 'release')
  await using ada = await userOn(await newMachine(), 'ada')
  const machine = await releasedMachine()
  await followNode(machine, ada.machine, ada.origin)
  await using laptop = await userOn(machine, 'ada')
  const ignoring = async () =>
    (await ada.call('problems.list', { all: true })).items.filter(({ kind }) => kind === 'private-search-ignored')
  const { id: search } = await ada.call('saved-searches.save', { name: 'Health', q: 'therapy', keepsPrivate: true })
  await expect.poll(ignoring).toHaveLength(1)
  // The ordinary Private record reaches it.
  const { id } = await laptop.call('library.capture', { text: 'therapy on Monday' })
  await expect.poll(async () => (await laptop.call('conversations.list', { private: true })).items).toMatchObject([{ id }])
  await ada.call('saved-searches.delete', { search })
  expect(await ignoring()).toEqual([])
})
