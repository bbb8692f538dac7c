/**
 * The certificate of the webrtc-direct listener. Its hash is part of the address that phones store, so it is derived from the
 * node's key and is the same at every start. libp2p's Noise handshake authenticates the peer, not this certificate.
 */
import { createHash, createPrivateKey, createPublicKey, hkdfSync, type KeyObject, X509Certificate } from 'node:crypto'
import { p256 } from '@noble/curves/nist.js'
import { AsnConvert } from '@peculiar/asn1-schema'
import {
  AlgorithmIdentifier,
  AttributeTypeAndValue,
  AttributeValue,
  Certificate,
  Name,
  RelativeDistinguishedName,
  SubjectPublicKeyInfo,
  TBSCertificate,
  Validity,
  Version,
} from '@peculiar/asn1-x509'

const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2'
const COMMON_NAME = '2.5.4.3'
/** The multihash prefix of a SHA-256 digest. */
const SHA256_PREFIX = Uint8Array.of(0x12, 0x20)

const base64url = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url')

export function webRtcCertificate(nodeKey: KeyObject): { privateKey: string; pem: string; certhash: string } {
  const seed = Buffer.from(nodeKey.export({ format: 'jwk' }).d ?? '', 'base64url')
  const secret = p256.utils.randomSecretKey(new Uint8Array(hkdfSync('sha256', seed, '', 'vivim/v1/webrtc-certificate', 48)))
  const point = p256.getPublicKey(secret, false)
  const key = createPrivateKey({
    format: 'jwk',
    key: { kty: 'EC', crv: 'P-256', d: base64url(secret), x: base64url(point.subarray(1, 33)), y: base64url(point.subarray(33)) },
  })
  const algorithm = new AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 })
  const value = new AttributeValue({ utf8String: 'WebRTC' })
  const name = new Name([new RelativeDistinguishedName([new AttributeTypeAndValue({ type: COMMON_NAME, value })])])
  const body = new TBSCertificate({
    version: Version.v3,
    serialNumber: Uint8Array.of(1).buffer,
    signature: algorithm,
    issuer: name,
    subject: name,
    validity: new Validity({ notBefore: new Date('2020-01-01T00:00:00Z'), notAfter: new Date('2120-01-01T00:00:00Z') }),
    subjectPublicKeyInfo: AsnConvert.parse(createPublicKey(key).export({ format: 'der', type: 'spki' }), SubjectPublicKeyInfo),
  })
  // Unlike Node's, these signatures are deterministic (RFC 6979).
  const signature = p256.sign(new Uint8Array(AsnConvert.serialize(body)), secret, { format: 'der' })
  const signatureValue = Uint8Array.from(signature).buffer
  const der = new Uint8Array(
    AsnConvert.serialize(new Certificate({ tbsCertificate: body, signatureAlgorithm: algorithm, signatureValue })),
  )
  return {
    privateKey: key.export({ format: 'pem', type: 'pkcs8' }).toString(),
    pem: new X509Certificate(der).toString(),
    certhash: `u${base64url(Buffer.concat([SHA256_PREFIX, createHash('sha256').update(der).digest()]))}`,
  }
}
