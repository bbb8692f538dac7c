import { randomBytes } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { BlobId } from '../ids.ts'
import { applyAddition, openAddition, sealAddition } from './package-addition.ts'
import { NONCE_BYTES, sealPackage } from './share-package.ts'

async function packageOf(texts: string[], files: Uint8Array[], model: string) {
  const key = randomBytes(32).toString('base64url')
  const units = texts.map((text) => ({ role: 'user', kind: 'prose', text }) as const)
  const attachments = files.map(({ length }) => ({ kind: 'file', name: 'a', mime: 'a/b', size: length }) as const)
  const bytes = await sealPackage(
    'id',
    key,
    { content: { model, units, attachments }, files, published: 1 },
    randomBytes(NONCE_BYTES),
  )
  return { bytes, ref: { blob: `bafkrei${'a'.repeat(52)}` as BlobId, size: bytes.length, key } }
}

it('rebuilds the exact bytes of any package from any other', () => {
  const parts = fc.tuple(fc.array(fc.string({ unit: 'grapheme' })), fc.array(fc.uint8Array(), { maxLength: 3 }), fc.string())
  return fc.assert(
    fc.property(parts, parts, fc.boolean(), async ([texts, files, model], more, extend) => {
      const base = await packageOf(texts, files, model)
      const next = await (extend ? packageOf([...texts, ...more[0]], [...files, ...more[1]], more[2]) : packageOf(...more))
      const addition = await openAddition('id', next.ref, await sealAddition('id', base, next, randomBytes(NONCE_BYTES)))
      expect(Buffer.from(await applyAddition('id', next.ref, addition, base.bytes)).equals(next.bytes)).toBe(true)
    }),
    { numRuns: 40 },
  )
})

it('repeats neither the earlier units nor the files, also when the model changes, and refuses edits beyond the size', async () => {
  const [texts, files] = [['tide '.repeat(20_000)], [randomBytes(50_000)]]
  const [base, next] = [await packageOf(texts, files, 'one'), await packageOf([...texts, 'ebb'], files, 'another')]
  const sealed = await sealAddition('id', base, next, randomBytes(NONCE_BYTES))
  expect(sealed.length).toBeLessThan(1000)
  const addition = { ...(await openAddition('id', next.ref, sealed)), edits: [{ from: 0, kept: 2 ** 40, added: 0 }] }
  await expect(applyAddition('id', next.ref, addition, base.bytes)).rejects.toMatchObject({ code: 'package-invalid' })
})
