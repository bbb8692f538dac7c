/** A recipient crashes while it handles a message, and the author then loses that message in a restore. */
import { expect, it } from 'vitest'
import { prepareWorld } from '../../kit/nodes/prepared-world.ts'

const { prepared: phrase, start } = await prepareWorld(async ({ machines: [ada, bo], follow }) => {
  await follow(bo, ada)
  return (await ada.call('account.phrase', {})).phrase
})
const feedOf = async ({ call }) => (await call('feed.list', {})).items.map(({ id }) => id)

/** Runs `change` once for each commit of Bo's, with a crash there. Returns whether Ada and Bo then have the share. */
async function outcomes(setUp, change): Promise<string[]> {
  const found = new Set<string>()
  for (let point = 1; ; point += 2) {
    await using world = await start(2)
    const [ada, bo] = world.machines
    const earlier = await setUp(world)
    const backup = ada.image()
    await world.settle()
    bo.crashIn = point
    const { id } = await change(ada, earlier)
    await world.quiet()
    await world.settle()
    if (bo.node) return [...found].sort()
    await ada.restore(backup, phrase)
    await bo.start()
    await ada.call('reconcile.run', {})
    await world.settle()
    found.add(`Ada ${(await feedOf(ada)).includes(id)}, Bo ${(await feedOf(bo)).includes(id)}`)
  }
}

it('lets an author restored from a backup recover a direct share from a crashed recipient, if the recipient had stored it', async () => {
  const share = (ada, who) => ada.call('shares.create', { comment: 'For Bo', policy: { people: [who] } })
  expect(await outcomes(({ machines }) => machines[1].did, share)).toEqual(['Ada false, Bo false', 'Ada true, Bo true'])
})

it('lets an author restored from a backup recover a revocation from a crashed recipient, if the recipient had applied it', async () => {
  const share = ({ machines: [ada, bo], publish }) => publish(ada, 'For Bo', { people: [bo.did] })
  const revoke = (ada, id) => ada.call('shares.revoke', { share: id }).then(() => ({ id }))
  expect(await outcomes(share, revoke)).toEqual(['Ada false, Bo false', 'Ada true, Bo true'])
})

it('lets an author restored from a backup recover a circle post from its only reader, who crashed after storing it', async () => {
  const setUp = ({ machines: [ada, bo], circleOf }) => circleOf(ada, 'Us', [bo])
  const share = (ada, circle) => ada.call('shares.create', { comment: 'For us', policy: { circles: [circle] } })
  expect(await outcomes(setUp, share)).toEqual(['Ada false, Bo false', 'Ada true, Bo true'])
})
