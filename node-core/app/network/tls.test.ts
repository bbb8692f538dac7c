import { createPrivateKey, X509Certificate } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { fakeClock, seededRandom, testScheduler } from '../../../tests/kit/clock.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { makeLeaf, makeRoot, packRoot } from '../../adapters/x509/certificates.ts'
import { leafLifetime } from '../../adapters/x509/policy.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { TlsPair } from '../../ports/tls.ts'
import { localName, machineNames, tlsFromFiles, tlsFromLocalCa } from './tls.ts'

const owner = 'did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK' as Did
const setUp = () => {
  const { scheduler, errors, advance } = testScheduler()
  const received: TlsPair[] = []
  return {
    clock: fakeClock(),
    random: seededRandom(1),
    keychain: new MemoryKeychain(),
    owner,
    name: 'shelf',
    errors,
    received,
    scheduler,
    /** Runs the next poll to its end. */
    async minute() {
      advance(60_000)
      await scheduler.idle()
    },
  }
}
let at: ReturnType<typeof setUp>
beforeEach(() => {
  at = setUp()
})
const namesIn = ({ cert }: TlsPair) => new X509Certificate(cert).subjectAltName

describe('the node’s self-issued TLS certificate', () => {
  it('is signed by the same root certificate on every start, and by a different root for a different owner', async () => {
    const first = await tlsFromLocalCa({ ...at, names: () => ['10.0.0.1'] })
    const again = await tlsFromLocalCa({ ...at, names: () => ['10.0.0.1'] })
    expect(again.root).toEqual(first.root)
    expect(first.root?.fingerprint).toBe(new X509Certificate(Buffer.from(first.root?.bytes ?? [])).fingerprint256)
    const other = await tlsFromLocalCa({ ...at, owner: `${owner.slice(0, -1)}J` as Did })
    expect(other.root?.fingerprint).not.toBe(first.root?.fingerprint)
  })

  it('names a VPN address only if its root permits that', async () => {
    const names = () => ['10.0.0.1', '100.101.1.2', 'nas.local']
    expect((await tlsFromLocalCa({ ...at, names })).names).toEqual(names())
    await at.keychain.set(`tls:${owner}`, packRoot(makeRoot('older', at.clock.now(), at.random, ['10.0.0.0/8'])))
    expect((await tlsFromLocalCa({ ...at, names })).names).toEqual(['10.0.0.1', 'nas.local'])
  })

  it('is reissued when the machine’s IP addresses change, and when two thirds of the certificate’s lifetime have passed', async () => {
    let names = ['10.0.0.1']
    const tls = await tlsFromLocalCa({ ...at, names: () => names })
    tls.onChange((pair) => at.received.push(pair))
    await at.minute()
    expect(at.received).toEqual([])
    names = ['10.0.0.1', '192.168.7.8', 'fd00::1']
    await at.minute()
    expect(tls.names).toEqual(names)
    expect(at.received.map(namesIn)).toEqual(['IP Address:10.0.0.1, IP Address:192.168.7.8, IP Address:FD00:0:0:0:0:0:0:1'])
    at.clock.advance((leafLifetime * 2) / 3 - 60_000)
    await at.minute()
    expect(at.received).toHaveLength(1)
    at.clock.advance(120_000)
    await at.minute()
    expect(at.received).toHaveLength(2)
    expect(tls.pair).toEqual(at.received[1])
    expect(new X509Certificate(tls.pair.cert).validToDate.getTime()).toBeGreaterThan(at.clock.now() + leafLifetime - 60_000)
    tls.close()
    at.clock.advance(leafLifetime)
    await at.minute()
    expect(at.received).toHaveLength(2)
  })

  it('covers localhost, and covers HOSTNAME.local only when the machine’s host name is a valid DNS name', () => {
    expect(machineNames()).toEqual(expect.arrayContaining(['localhost', '127.0.0.1']))
    expect(['Shelf', 'shelf.lan', 'Ärger', '', '-a'].map(localName)).toEqual([
      'shelf.local',
      'shelf.local',
      undefined,
      undefined,
      undefined,
    ])
  })
})

describe('a TLS certificate loaded from files', () => {
  let folder: string
  let paths: { cert: string; key: string }
  beforeEach(() => {
    folder = testFolder()
    paths = { cert: join(folder, 'cert.pem'), key: join(folder, 'key.pem') }
  })
  const root = makeRoot('test', fakeClock().now(), seededRandom(2))
  const put = (pair: Partial<TlsPair>) => {
    if (pair.cert !== undefined) writeFileSync(paths.cert, pair.cert)
    if (pair.key !== undefined) writeFileSync(paths.key, pair.key)
  }
  const made = (n: number) => makeLeaf(root, [`n${n}.local`], at.clock.now(), seededRandom(n))

  it('is reloaded when the files change, but stays in use when the new files are invalid or missing', async () => {
    const [one, two] = [made(1), made(2)]
    put(one)
    const tls = await tlsFromFiles(paths, at)
    tls.onChange((pair) => at.received.push(pair))
    expect([tls.pair, tls.root, tls.names]).toEqual([one, undefined, ['n1.local']])
    await at.minute()
    // A half-written renewal, invalid content and missing files.
    put({ cert: two.cert })
    await at.minute()
    put({ cert: 'nonsense' })
    await at.minute()
    rmSync(paths.cert)
    await at.minute()
    expect(at.received).toEqual([])
    expect(at.errors).toHaveLength(3)
    expect(tls.pair).toEqual(one)
    put(two)
    await at.minute()
    expect(at.received).toEqual([two])
    expect([tls.pair, tls.names]).toEqual([two, ['n2.local']])
    tls.close()
  })

  it('fails to load with “cannot-listen” when the files are missing or invalid, or the key does not match', async () => {
    const codeOf = () =>
      tlsFromFiles(paths, at).then(
        () => 'none',
        (error: unknown) => (isVivimError(error) ? error.code : String(error)),
      )
    expect(await codeOf()).toBe('cannot-listen')
    put({ cert: made(1).cert, key: made(2).key })
    expect(await codeOf()).toBe('cannot-listen')
    put({ cert: 'x', key: createPrivateKey(made(1).key).export({ format: 'pem', type: 'pkcs8' }).toString() })
    expect(await codeOf()).toBe('cannot-listen')
  })
})
