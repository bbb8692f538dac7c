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

it('undoes and adds redactions', async () => {
  const text = 'Ask Dr. Who at a@example.org'
  const keep = (await redact([{ text }], {})).map(({ id }) => id)
  expect(await redacted(text, { keep, redact: ['dr. who'] })).toBe('Ask [redacted] at a@example.org')
})
