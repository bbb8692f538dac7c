import { inspect } from 'node:util'
import { expect, it } from 'vitest'
import { createProxyChoice } from './proxy-choice.ts'

const httpsProxy = 'http://proxy.test:3128'

it.each([
  ['proxy.test:3128', { protocol: 'http', host: 'proxy.test', port: 3128 }],
  ['HTTP://proxy.test/', { protocol: 'http', host: 'proxy.test', port: 80 }],
  ['https://[fd00::1]', { protocol: 'https', host: 'fd00::1', port: 443 }],
  [
    'socks5h://a%40b:100%@proxy.test',
    { protocol: 'socks5', host: 'proxy.test', port: 1080, login: { user: 'a@b', password: '100%' } },
  ],
])('reads the proxy address %s', async (text, proxy) => {
  expect(await createProxyChoice({ httpsProxy: text })('a.example', 443)).toEqual(proxy)
})

it.each([
  'ftp://ada:secret@proxy.test',
  'http://ada:1/secret@proxy.test',
  'http://ada:secret@',
  'http://ada:secret@proxy.test:99999',
])('refuses the proxy address %s without repeating its password', async (text) => {
  const error = await createProxyChoice({ httpsProxy: text })('a.example', 443).catch((cause: unknown) => cause)
  expect(error).toMatchObject({ reason: { kind: 'proxy-invalid' } })
  expect(inspect(error)).not.toContain('secret')
})

it.each(['/', '?', '#'])('says how to write %s when a password holds it unescaped', async (sign) => {
  const choose = (written: string) => createProxyChoice({ httpsProxy: `http://ada:a${written}b@proxy.test` })('a.example', 443)
  await expect(choose(sign)).rejects.toMatchObject({ detail: expect.stringContaining(`${sign} as ${encodeURIComponent(sign)}`) })
  expect(await choose(encodeURIComponent(sign))).toMatchObject({ login: { password: `a${sign}b` } })
})

it.each([
  ['*', 'a.example', true],
  ['b.example, A.example', 'a.example.', true],
  ['a.example', 'mail.a.example', true],
  ['.a.example', 'a.example', true],
  ['*.a.example', 'mail.a.example', true],
  ['a.example', 'nota.example', false],
  ['a.example:443', 'a.example', true],
  ['a.example:993', 'a.example', false],
  ['11.0.0.0/8', '11.2.3.4', true],
  ['2.3.4,11.0.0.0/99,::1', '11.2.3.4', false],
  ['[3000::1]:443', '3000::1', true],
  ['3000::/16', '3000::1', true],
])('with NO_PROXY=%s, exempts %s: %s', async (noProxy, host, isExempt) => {
  expect((await createProxyChoice({ httpsProxy, noProxy })(host, 443)) === undefined).toBe(isExempt)
})

it.each(['localhost', 'LOCALHOST.', 'app.localhost', '127.0.0.1', '127.8.9.1', '::1'])('uses no proxy for %s', async (host) => {
  for (const sources of [{ httpsProxy }, { systemProxy: async () => 'PROXY proxy.test:3128' }])
    expect(await createProxyChoice(sources)(host, 443)).toBeUndefined()
})

it.each([
  ['DIRECT', undefined],
  ['PROXY one.test:8080;DIRECT', 'http one.test'],
  ['QUIC one.test:443; SOCKS5 two.test:1080', 'socks5 two.test'],
])('takes the first usable entry of the system’s answer “%s”', async (answer, expected) => {
  const proxy = await createProxyChoice({ systemProxy: async () => answer })('a.example', 443)
  expect(proxy && `${proxy.protocol} ${proxy.host}`).toBe(expected)
})

it('prefers HTTPS_PROXY to the system’s proxy', async () => {
  const choose = createProxyChoice({ httpsProxy, systemProxy: async () => 'DIRECT' })
  expect(await choose('a.example', 443)).toMatchObject({ host: 'proxy.test' })
})
