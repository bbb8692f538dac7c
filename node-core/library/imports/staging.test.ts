import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileFolder } from '../../../tests/kit/cleanup.ts'
import { createStaging, type StagingSeal } from './staging.ts'

const folder = fileFolder()
const spoolOf = (name: string, seal: StagingSeal['seal']) =>
  createStaging(folder, { seal, open: async () => ({ size: 0 }) as never }, () => name).spool.create()

it('writes an upload’s chunks to a temporary file in order, even if the caller reuses its buffer', async () => {
  const spool = await spoolOf('whole', (_name, bytes) => bytes)
  const buffer = new Uint8Array(2)
  for (const value of [1, 2, 3]) await spool.write(buffer.fill(value))
  await spool.finish()
  expect([...readFileSync(join(folder, 'whole'))]).toEqual([1, 1, 2, 2, 3, 3])
})

it('rejects a write with the underlying disk error when an upload’s temporary file cannot be written', async () => {
  const spool = await spoolOf('failed', async function* (_name, bytes) {
    for await (const piece of bytes) {
      yield piece
      throw new Error('disk failed')
    }
  })
  await expect(spool.write(Uint8Array.of(1)).then(() => spool.write(Uint8Array.of(2)))).rejects.toThrow('disk failed')
  await spool.discard()
})
