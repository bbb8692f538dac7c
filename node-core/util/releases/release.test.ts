import { generateKeyPairSync, sign } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { compareVersions } from '../../contract/versions.ts'
import { type Installation, offerOf, type Release, releaseKey, releaseText, signedPrefix } from './release.ts'

const pair = generateKeyPairSync('ed25519')
const other = generateKeyPairSync('ed25519')
const key = releaseKey(Buffer.from(pair.publicKey.export({ format: 'jwk' }).x ?? '', 'base64url').toString('base64'))
const installation: Installation = { version: '1.2.0', system: 'linux', arch: 'x64', channel: 'stable' }
const release: Release = {
  channel: 'stable',
  system: 'linux',
  version: '1.3.0',
  notes: '**New**',
  files: [{ name: 'VIVIM-1.3.0.AppImage', arch: 'x64', sha512: `${'A'.repeat(86)}==`, size: 10 }],
}
const signed = (text: string, secret = pair.privateKey, prefix = signedPrefix) =>
  JSON.stringify({ release: text, signature: sign(null, Buffer.from(prefix + text), secret).toString('base64') })
const of = (change: object, with_: Partial<Installation> = {}) =>
  offerOf(signed(JSON.stringify({ ...release, ...change })), key, { ...installation, ...with_ })

describe('an update’s release manifest', () => {
  it('yields an update offer when it is signed, has a newer version and lists a file for this CPU architecture', () => {
    expect(of({})).toEqual({ version: '1.3.0', notes: '**New**', file: release.files[0] })
    expect(of({ files: [{ ...release.files[0], arch: 'universal' }] })?.version).toBe('1.3.0')
    expect(of({ files: [{ ...release.files[0], arch: 'arm64' }] })).toBeUndefined()
  })

  it('yields no update offer when its version is the same as or older than the installed version', () => {
    for (const version of ['1.2.0', '1.1.9', '0.9.0']) expect(of({ version })).toBeUndefined()
    expect(of({ version: '1.2.0-beta.9', channel: 'beta' }, { channel: 'beta' })).toBeUndefined()
  })

  it('fails to download with “too long” when the response body never ends', async () => {
    expect(await releaseText(new Response('äb'))).toBe('äb')
    let pulled = 0
    const endless = new ReadableStream<Uint8Array>({
      pull(to) {
        pulled += 50_000
        to.enqueue(new Uint8Array(50_000))
      },
    })
    await expect(releaseText(new Response(endless))).rejects.toThrow('too long')
    expect(pulled).toBeLessThan(500_000)
  })

  it('is refused when it is unsigned, signed with the wrong key, modified, or signed for another purpose', () => {
    const text = JSON.stringify(release)
    const good = JSON.parse(signed(text))
    const bad = [
      text,
      '',
      'no JSON',
      JSON.stringify({ release: text }),
      JSON.stringify({ release: text, signature: '' }),
      signed(text, other.privateKey),
      signed(text, pair.privateKey, ''),
      JSON.stringify({ ...good, release: text.replace('1.3.0', '1.4.0') }),
      JSON.stringify({ ...good, release: `${text} ` }),
      JSON.stringify({ ...good, more: 1 }),
      signed(text).slice(0, -3),
      signed(JSON.stringify({ ...release, notes: 'x'.repeat(300_000) })),
    ]
    for (const one of bad)
      expect(() => offerOf(one, key, installation), one.slice(0, 80)).toThrow(expect.objectContaining({ why: 'untrusted' }))
  })

  it('is refused as “untrusted” when validly signed but for another release channel or OS, or with invalid fields', () => {
    const refused = expect.objectContaining({ why: 'untrusted' })
    expect(() => of({ channel: 'beta' })).toThrow(refused)
    expect(() => of({ system: 'win32' })).toThrow(refused)
    expect(() => of({ version: '1.4.0-beta.1' })).toThrow(refused)
    for (const name of ['../evil', '/etc/x', 'https://example.org/x', 'a/b', 'a\\b', '.hidden', ''])
      expect(() => of({ files: [{ ...release.files[0], name }] }), name).toThrow(refused)
    for (const version of ['1.3', '1.3.0+1', 'v1.3.0', '01.3.0', '1.3.0 ', ''])
      expect(() => of({ version }), version).toThrow(refused)
    expect(() => of({ files: [] })).toThrow(refused)
    expect(() => of({ html: '<b>' })).toThrow(refused)
  })

  it('is refused as “untrusted” when it is random text or JSON', async () => {
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.string(),
          fc.json(),
          fc.record({ release: fc.string(), signature: fc.base64String() }).map((made) => JSON.stringify(made)),
        ),
        (text) => {
          expect(() => offerOf(text, key, installation)).toThrow(expect.objectContaining({ why: 'untrusted' }))
        },
      ),
    )
  })
})

describe('app version numbers', () => {
  it('are ordered by semantic versioning precedence, such as 1.0.0-beta.2 before 1.0.0-beta.11 before 1.0.0', () => {
    // The order of semver.org, rule 11.
    const rising = [
      '0.9.9',
      '1.0.0-alpha',
      '1.0.0-alpha.1',
      '1.0.0-alpha.beta',
      '1.0.0-beta',
      '1.0.0-beta.2',
      '1.0.0-beta.11',
      '1.0.0-rc.1',
      '1.0.0',
      '1.0.1',
      '1.10.0',
      '2.0.0',
    ]
    for (const [index, version] of rising.entries())
      for (const [place, another] of rising.entries())
        expect(Math.sign(compareVersions(version, another)), `${version} ${another}`).toBe(Math.sign(index - place))
  })
})
