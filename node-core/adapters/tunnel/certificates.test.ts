import { X509Certificate } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { privateKeyOf } from '../../crypto/ed25519.ts'
import { systemRandom as random, systemClock } from '../clock.ts'
import { makeLeaf, makeRoot } from '../x509/certificates.ts'
import { createCertificates } from './certificates.ts'

const HOST = 'node.local'
const MINUTE = 60_000

it('keeps using a still valid TLS certificate when renewal fails, and does not retry the renewal immediately', async () => {
  const folder = testFolder()
  const path = join(folder, 'certificate')
  const authority = { now: Date.UTC(2030, 0), refuses: false, orders: 0 }
  const root = makeRoot('test', authority.now, random)
  const nodeKey = privateKeyOf(random(32))
  const open = () =>
    createCertificates({
      path,
      nodeKey,
      random,
      directoryUrl: 'https://ca.test',
      clock: { ...systemClock, now: () => authority.now },
      async order({ hostname }) {
        authority.orders++
        if (authority.refuses) throw new Error('rate limited')
        return makeLeaf(root, [hostname], authority.now, random).cert
      },
    })

  await writeFile(path, 'damaged')
  expect(await open().certify(HOST)).toEqual({ usable: true })
  const certificates = open()
  await certificates.certify(HOST)
  expect(authority.orders).toBe(1)
  const first = certificates.current()
  const expiry = new X509Certificate(first?.cert ?? '').validToDate.getTime()

  Object.assign(authority, { now: expiry - 10 * MINUTE, refuses: true })
  await expect
    .poll(() => certificates.certify(HOST))
    .toMatchObject({ usable: true, error: { code: 'certificate', message: expect.stringContaining('rate limited') } })
  await certificates.certify(HOST)
  expect([authority.orders, certificates.current()]).toEqual([2, first])

  authority.now = expiry + MINUTE
  expect(await certificates.certify(HOST)).toMatchObject({ usable: false })
  Object.assign(authority, { now: expiry + 10 * MINUTE, refuses: false })
  expect(await certificates.certify(HOST)).toEqual({ usable: true })
  expect(authority.orders).toBe(4)
})
