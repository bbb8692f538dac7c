import { generateKeyPairSync, sign } from 'node:crypto'
import { expect, it } from 'vitest'
import { readSignature, type SignedRequest, signRequest } from './signatures.ts'

const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
const NOW = 1_800_000_000_000
const id = 'https://a.example/actor?id=1#key'
const post = { method: 'POST', url: 'https://b.example/inbox?page=1', body: Buffer.from('{}') }
const { Signature: signature = '', ...headers } = await signRequest({ id, privateKey }, { ...post, headers: {} }, NOW)
const signed = { ...post, headers: { ...headers, signature } }
const withHeaders = (changed: Record<string, string>): SignedRequest => ({ ...post, headers: { ...signed.headers, ...changed } })

it.each<[string, SignedRequest]>([
  ['as it was sent', signed],
  ['with spaces between its parameters', withHeaders({ signature: signature.replaceAll(',', ', ') })],
  ['after a proxy rewrote Host', withHeaders({ host: 'localhost' })],
  ['with a creation time that it does not cover', withHeaders({ signature: `created=1,${signature}` })],
])('verifies a draft-cavage signature %s', async (_name, request) => {
  const { keyId, time, madeBy } = await readSignature(request, NOW)
  expect([keyId, time, madeBy(publicKey)]).toEqual([id, NOW, true])
})

it.each<[string, SignedRequest]>([
  ['server', { ...signed, url: 'https://c.example/inbox?page=1' }],
  ['query', { ...signed, url: 'https://b.example/inbox?page=2' }],
  ['method', { ...signed, method: 'PUT' }],
  ['date', withHeaders({ date: new Date(NOW + 1000).toUTCString() })],
])('does not verify a signature that was made for another %s', async (_name, request) => {
  expect((await readSignature(request, NOW)).madeBy(publicKey)).toBe(false)
})

it.each([
  ['repeats a parameter', `${signature},keyid="https://c.example/actor"`],
  ['names no key', signature.replace('keyId', 'other')],
  ['lists no headers', signature.replace('headers', 'other')],
  ['lists a header that was not sent', signature.replace(' date', ' date constructor')],
  ['leaves out the digest', signature.replace(' digest', '')],
])('refuses a signature that %s', async (_name, changed) => {
  await expect(readSignature(withHeaders({ signature: changed }), NOW)).rejects.toMatchObject({ code: 'signature-invalid' })
})

it('dates a signature by (created), and refuses it five minutes after (expires)', async () => {
  const [created, expires] = [NOW / 1000, NOW / 1000 + 60]
  const base = `(request-target): get /post\n(created): ${created}\n(expires): ${expires}\nhost: b.example`
  const value = sign('sha256', Buffer.from(base), privateKey).toString('base64')
  const times = `created=${created},expires="${expires}"`
  const header = `keyId="${id}",${times},headers="(request-target) (created) (expires) Host",signature="${value}"`
  const request = { method: 'GET', url: 'https://b.example/post', headers: { signature: header } }
  const { time, madeBy } = await readSignature(request, NOW + 360_000)
  expect([time, madeBy(publicKey)]).toEqual([NOW, true])
  await expect(readSignature(request, NOW + 361_000)).rejects.toMatchObject({ code: 'signature-invalid' })
})
