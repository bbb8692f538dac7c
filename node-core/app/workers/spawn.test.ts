import { expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { migrations } from '../migrations.ts'
import { spawnWriter } from './spawn.ts'

it('leaves the store to another writer until it is told to open it', async () => {
  const data = { dataDirectory: testFolder(), shared: undefined, migrations }
  for (const waiting of [spawnWriter(data), spawnWriter(data)].reverse()) {
    const { writer, closed } = await waiting.open(() => {})
    expect(await writer.facts()).toMatchObject({ unclean: false })
    await writer.close()
    await closed
  }
})
