import { expect, it } from 'vitest'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import { endOfChain } from '../../log/forks.ts'
import { phraseOf, rootKeyOf } from './accounts.ts'
import { keepFormerChanges } from './former-devices.ts'
import { recoverAccount } from './recover-account.ts'

it.each([true, false])(
  'keeps or discards a note written on a revoked device during account recovery, as the user chooses (keep: %s)',
  async (keep) => {
    await using home = await testStore()
    await using laptop = await testStore({ replicaOf: home, seed: 'laptop' })
    const old = laptop.account
    await home.writer.accept(1, await eventsOf(laptop), 'any')
    const revocation = { device: old.device, ...(await endOfChain(home.reader, 1, old.device)) }
    await home.writer.append(1, [{ type: 'device.revoked', parts: [revocation] }], await rootKeyOf(home, home.account))

    await laptop.call('notes.create', { text: 'before recovery' })
    const recovered = await recoverAccount(laptop.accountDeps, await phraseOf(home, home.account.device), undefined, keep)
    await laptop.writer.open(old)
    await laptop.call('notes.create', { text: 'with a stolen key' })
    await laptop.writer.open(recovered)
    await laptop.writer.accept(1, await eventsOf(home), 'any')
    await keepFormerChanges(laptop, recovered, laptop.keys.sealer)

    await laptop.rebuild()
    expect((await laptop.call('notes.list', {})).items.map(({ text }) => text)).toEqual(keep ? ['before recovery'] : [])
  },
)
