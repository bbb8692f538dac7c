import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type ComputerLink, formatComputerLink, parseComputerLink } from './link.ts'

const link: ComputerLink = {
  secret: Buffer.alloc(32, 1).toString('base64url'),
  key: new Uint8Array(32).fill(2),
  mail: { key: new Uint8Array(32).fill(3), addresses: ['abcdefghi@relay.example', 'jklmnopqr@[192.0.2.1]'] },
  named: false,
  expires: Date.UTC(2027, 0, 1),
}
const text = formatComputerLink(link)

it.each([text, `My link: “${text}”.`, `${text.replace(/.{72}/g, '$&\r\n')}\nSent from my desktop`])(
  'finds the link in pasted text (%#)',
  (pasted) => expect(parseComputerLink(pasted)).toEqual(link),
)

it('refuses a link that is cut short or has a wrong character', async () => {
  await fc.assert(
    fc.property(fc.nat(text.length - 2), fc.boolean(), (at, isCut) => {
      const rest = isCut ? '' : (text[at] === 'A' ? 'B' : 'A') + text.slice(at + 1)
      expect(() => parseComputerLink(text.slice(0, at) + rest)).toThrow(expect.objectContaining({ code: 'bad-request' }))
    }),
  )
})

it('refuses an address that would be unsafe in an SMTP command', () => {
  const unsafe = formatComputerLink({ ...link, mail: { ...link.mail, addresses: ['a@relay.example>\r\nDATA'] } })
  expect(() => parseComputerLink(unsafe)).toThrow(expect.objectContaining({ code: 'bad-request' }))
})
