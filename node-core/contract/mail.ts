/** Names of chatmail relays, and addresses on them. */
import { z } from 'zod'

/**
 * Relays from chatmail.at/relays that Delta Chat also offers to new users, one for each operator.
 * A node draws two of them, unless its user names others.
 */
export const PUBLIC_MAIL_RELAYS: readonly string[] = [
  'chat.nuvon.app',
  'chat.tinydispatch.org',
  'chat.vim.wtf',
  'chatmail.uk',
  'chtml.ca',
  'mailchat.pl',
  'nchrcht.la10cy.net',
  'nine.testrun.org',
  'sweetfern.net',
  'tarpit.fun',
]
export const MAX_NAMED_RELAYS = 8

export const isIpv4 = (text: string): boolean => z.ipv4().safeParse(text).success
const DOMAIN = /^([a-z\d]([a-z\d-]*[a-z\d])?\.)+[a-z]([a-z\d-]*[a-z\d])?$/
const MAX_HOST_LENGTH = 64

/** A domain in lower case, or an IPv4 address. The limit lets two addresses fit into an invite. */
export const mailRelay = z
  .string()
  .max(MAX_HOST_LENGTH)
  .refine((text) => text.length <= MAX_HOST_LENGTH && (DOMAIN.test(text) || isIpv4(text)), 'Expected a host name')

/** Much narrower than RFC 5321, so that another person's address is safe in an SMTP command. */
export const mailAddress = z.string().refine((text) => {
  const [, host = ''] = /^[a-z\d]{1,32}@(.*)$/.exec(text) ?? []
  const literal = /^\[(.*)\]$/.exec(host)?.[1]
  return literal === undefined ? !isIpv4(host) && mailRelay.safeParse(host).success : isIpv4(literal)
})

export const addressOn = (host: string, name: string): string => `${name}@${isIpv4(host) ? `[${host}]` : host}`

/** Every relay serves its operator's privacy notice here. */
export const operatorPage = (host: string): string => `https://${host}/privacy.html`
