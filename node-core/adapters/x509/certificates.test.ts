import { sign, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { isIP } from 'node:net'
import { connect, createServer, type TLSSocket } from 'node:tls'
import { AsnConvert } from '@peculiar/asn1-schema'
import { Certificate } from '@peculiar/asn1-x509'
import { describe, expect, it } from 'vitest'
import { seededRandom } from '../../../tests/kit/clock.ts'
import { makeLeaf, makeRoot, type Pair, packRoot, type Root, unpackRoot } from './certificates.ts'
import { leafLifetime, rootLifetime } from './policy.ts'

const random = seededRandom(1)
/** Checked by the clock of the system. */
const now = Date.now()
const root = makeRoot('VIVIM “shelf”, =1', now, random)

/** Another authority, whose certificate is signed by `root`. */
function makeIntermediate(): Root {
  const { key, certificate } = makeRoot('intermediate', now, random)
  const { tbsCertificate, signatureAlgorithm } = AsnConvert.parse(certificate.raw, Certificate)
  tbsCertificate.issuer = AsnConvert.parse(root.certificate.raw, Certificate).tbsCertificate.subject
  const signatureValue = Uint8Array.from(sign('sha256', new Uint8Array(AsnConvert.serialize(tbsCertificate)), root.key)).buffer
  const signed = AsnConvert.serialize(new Certificate({ tbsCertificate, signatureAlgorithm, signatureValue }))
  return { key, certificate: new X509Certificate(new Uint8Array(signed)) }
}

const verdict = (names: string[], asked: string, trusted: Root = root, made = now): Promise<string> =>
  handshake(makeLeaf(root, names, made, random), asked, trusted)

/** The result of connecting to a server that presents `pair`, trusting only `trusted`: “ok” or the error. */
async function handshake(pair: Pair, asked: string, trusted: Root): Promise<string> {
  const server = createServer(pair, (socket) => socket.end()).on('tlsClientError', () => {})
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = server.address()
  const port = typeof address === 'object' && address ? address.port : 0
  const client: TLSSocket = connect({
    port,
    host: '127.0.0.1',
    servername: '',
    ca: trusted.certificate.toString(),
    checkServerIdentity: (_, peer) => {
      const fault = new X509Certificate(peer.raw)
      return (isIP(asked) ? fault.checkIP(asked) : fault.checkHost(asked)) ? undefined : new Error('another name')
    },
  })
  try {
    await once(client, 'secureConnect')
    return 'ok'
  } catch (error) {
    return error instanceof Error ? error.message : 'failed'
  } finally {
    client.destroy()
    server.close()
  }
}

describe('the root certificate authority', () => {
  it.each([
    '192.168.1.5',
    '10.0.0.1',
    '172.31.255.255',
    '100.64.0.1',
    '169.254.1.1',
    '127.0.0.1',
    'fd12::1',
    'fe80::1',
    '::1',
    'shelf.local',
    'localhost',
  ])('issues a certificate that verifies for the private address or local name %s', async (name) => {
    expect(await verdict([name, 'other.local'], name)).toBe('ok')
  })
  it.each(['8.8.8.8', '172.32.0.1', '100.128.0.1', '2001:db8::1', 'example.org', 'local.example.org', 'notlocal'])(
    'has name constraints that make a certificate for the public address or name %s fail verification',
    async (name) => {
      expect(await verdict([name], name)).toBe('permitted subtree violation')
      expect(await verdict(['shelf.local', name], 'shelf.local')).toBe('permitted subtree violation')
    },
  )
  it('issues certificates that fail verification for a different host name, against a different root or after expiry', async () => {
    expect(await verdict(['shelf.local'], 'other.local')).toBe('another name')
    expect(await verdict(['shelf.local'], 'shelf.local', makeRoot('VIVIM', now, random))).not.toBe('ok')
    expect(await verdict(['shelf.local'], 'shelf.local', root, now - leafLifetime - 1000)).toBe('certificate has expired')
  })
  it('has a path length limit that makes a certificate from an intermediate authority fail verification', async () => {
    const intermediate = makeIntermediate()
    const { key, cert } = makeLeaf(intermediate, ['shelf.local'], now, random)
    const chain = { key, cert: cert + intermediate.certificate.toString() }
    expect(await handshake(chain, 'shelf.local', root)).toBe('path length constraint exceeded')
  })
  it('is valid for ten years, and signs server certificates that are not themselves authorities', () => {
    const leaf = new X509Certificate(makeLeaf(root, ['shelf.local'], now, random).cert)
    expect([root.certificate.ca, leaf.ca]).toEqual([true, false])
    expect(leaf.verify(root.certificate.publicKey)).toBe(true)
    expect(Math.abs(root.certificate.validToDate.getTime() - now - rootLifetime)).toBeLessThan(1000)
    expect(root.certificate.subject).toBe('CN=VIVIM “shelf”\\, =1')
  })
  it('loads back with the same certificate and key after being serialized to under 2 KiB', () => {
    const packed = packRoot(root)
    expect(packed.length).toBeLessThan(2048)
    const kept = unpackRoot(packed)
    expect(kept.certificate.raw).toEqual(root.certificate.raw)
    expect(kept.key.equals(root.key)).toBe(true)
    const other = packRoot(makeRoot('VIVIM', now, random))
    const mixed = Buffer.concat([
      packed.subarray(0, 2 + Buffer.from(packed).readUInt16BE(0)),
      other.subarray(2 + Buffer.from(other).readUInt16BE(0)),
    ])
    for (const bad of [new Uint8Array(0), packed.subarray(0, 100), mixed]) expect(() => unpackRoot(bad)).toThrow()
  })
})
