import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { NONCE_BYTES, sealPackage } from '../../contract/social/share-package.ts'
import { restoreBox, trimBox } from './padded-box.ts'

const key = randomBytes(32)
function packageOf(characters: number): Promise<Uint8Array> {
  const content = { comment: 'x'.repeat(characters), units: [], attachments: [] }
  return sealPackage('id', key, { content, files: [], published: 1 }, randomBytes(NONCE_BYTES))
}

it('restores a trimmed package byte for byte, whatever the length of its text', async () => {
  for (let characters = 0; characters < 9000; characters += 85) {
    const box = await packageOf(characters)
    const trimmed = trimBox(box, key)
    expect(trimmed.length).toBeLessThan(characters + 400)
    expect(restoreBox(trimmed).toHex()).toBe(box.toHex())
  }
})

it('reads a whole package, as earlier releases stored it', async () => {
  const box = await packageOf(100)
  expect(restoreBox(box)).toBe(box)
})

it('keeps the whole package if the key is not the package’s', async () => {
  const box = await packageOf(100)
  expect(trimBox(box, randomBytes(32))).toBe(box)
})
