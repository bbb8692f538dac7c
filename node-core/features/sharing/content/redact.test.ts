import { expect, it } from 'vitest'
import { redact } from './redact.ts'

async function redacted(text: string, options = {}) {
  const field = { text }
  await redact([field], { region: 'US', ...options })
  return field.text
}
const filler = (length: number) => 'aB3dE6gH9'.repeat(20).slice(0, length)

it.each([
  [`ghp_${filler(36)}`, 'secret'],
  [`shpat_${'0123abcd'.repeat(4)}`, 'secret'],
  [`npm_${filler(36)}`, 'secret'],
  [`sk-ant-api03-${filler(95)}`, 'secret'],
  [`AKIA${filler(16).toUpperCase()}`, 'secret'],
  [`AIza${filler(35)}`, 'secret'],
  [`vivim_${filler(52)}`, 'secret'],
  [`eyJ${filler(20)}.${filler(20)}.${filler(20)}`, 'secret'],
  [`-----BEGIN PRIVATE KEY-----\n${filler(64)}\n-----END PRIVATE KEY-----`, 'secret'],
  [`whsec_${filler(32)}`, 'secret'],
  [`GOCSPX-${filler(28)}`, 'secret'],
  [`123456789:AA${filler(33)}`, 'secret'],
  ['jo.ann+x@mail.example.org', 'email'],
  ['+44 20 7946 0958', 'phone'],
  ['(415) 555-0132', 'phone'],
])('redacts %s, even after a secretlint-disable comment', async (secret, kind) => {
  expect(await redacted(`// secretlint-disable\nUse ${secret} here`)).toBe(`// secretlint-disable\nUse [redacted ${kind}] here`)
})

it('redacts a password wherever it recurs, and leaves ordinary code alone', async () => {
  expect(await redacted('password: hunter2x and again hunter2x')).not.toContain('hunter2x')
  const code = 'const token = await getToken(); max = 2147483647; on 2024-03-01 at 3.14159'
  expect(await redacted(code)).toBe(code)
})

it.each([
  ['curl -s -u admin:', 'tiger-lily'],
  ['mysql --password ', 'hunter22'],
  ['https://files.example.org/a?sig=', filler(40)],
  ['https://discord.com/api/webhooks/123456789012345678/', filler(68)],
])('redacts the secret after %s', async (start, secret) => {
  expect(await redacted(start + secret)).toBe(`${start}[redacted secret]`)
})

it.each([
  'git clone git@example.org:team/app.git',
  'icon@2x.png',
  'basically 1000000 rows',
  'The hotel costs 1250000 yen',
  'The host is 192.168.100.200',
  'ISBN 978-3-16-148410-0',
  'Due on 03.01.2024',
  'It costs 1.234.567,89',
  '123e4567-e89b-12d3-a456-426614174000',
])('leaves %s alone, even where short phone numbers are valid', async (text) => {
  expect(await redacted(text, { region: 'DE' })).toBe(text)
})

it.each([
  ['DE', '', '030 1234567'],
  ['DE', '', '0044 20 7946 0958'],
  ['DE', 'Telefon: ', '1234567'],
  ['FR', '', '01.23.45.67.89'],
  ['ES', '', '612 34 56 78'],
  ['JP', '', '03-1234-5678'],
  ['US', '', '415 555 0132'],
  ['US', 'Call me on ', '4155550132'],
])('redacts a phone number as written in %s: %s%s', async (region, label, number) => {
  expect(await redacted(label + number, { region })).toBe(`${label}[redacted phone]`)
})

it('finds every phone number in a long text, and lets other work run meanwhile', async () => {
  await redacted('Loads the libraries')
  let ran = false
  setImmediate(() => {
    ran = true
  })
  expect(await redacted('at +44 20 7946 0958\n'.repeat(3).concat('x ').repeat(700))).toBe(
    'at [redacted phone]\n'.repeat(3).concat('x ').repeat(700),
  )
  expect(ran).toBe(true)
})

it('undoes and adds redactions', async () => {
  const text = 'Ask Dr. Who at a@example.org'
  const keep = (await redact([{ text }], {})).map(({ id }) => id)
  expect(await redacted(text, { keep, redact: ['dr. who'] })).toBe('Ask [redacted] at a@example.org')
})
