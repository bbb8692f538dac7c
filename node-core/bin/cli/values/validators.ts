/** Validators, which turn an option's text into its value. Each has a description for error messages. */
import type { z } from 'zod'
import { settingExpectations, settings } from '../../../config/config.ts'
import { conversationId, cursor, did, label, messageId, role, source, unitId } from '../../../contract/api/fields.ts'
import { authorityFingerprint, revokedChanges } from '../../../contract/api/nodes.ts'
import { roles, sources } from '../../../contract/content.ts'
import { VivimError } from '../../../contract/errors.ts'
import { readCode } from '../../../contract/pairing.ts'
import { dateOf } from '../../../text/dates.ts'
import { truncate } from '../format.ts'

export interface Validator<T = unknown> {
  /** Describes a valid value. Completes the sentence “--option takes …”. */
  readonly what: string
  /** Tells the user where to find a valid value. */
  readonly hint?: string
  /** Undefined if the text is invalid. */
  parse(text: string): T | undefined
}

export const fromSchema = <T>(what: string, schema: z.ZodType<T>, hint?: string): Validator<T> => ({
  what,
  ...(hint ? { hint } : {}),
  parse: (text) => schema.safeParse(text).data,
})
/** For a value that stays text. */
export const textThat = (what: string, isValid: (text: string) => boolean): Validator<string> => ({
  what,
  parse: (text) => (isValid(text) ? text : undefined),
})
/** The configuration reads a setting from its text, as it does with an environment variable. */
const setting = (what: string, schema: z.ZodType): Validator<string> => textThat(what, (text) => schema.safeParse(text).success)
export const textUpTo = (length: number): Validator<string> =>
  textThat(`text of up to ${length} characters`, (text) => text.length <= length)
export const oneOf = <const T extends string>(values: readonly T[]): Validator<T> => ({
  what: `one of: ${values.join(', ')}`,
  parse: (text) => values.find((one) => one === text),
})

export const validators = {
  amount: { what: 'a whole number from 1', parse: (text) => (/^[1-9]\d{0,8}$/.test(text) ? Number(text) : undefined) },
  onOff: { what: '“on” or “off”', parse: (text) => (text === 'on' ? true : text === 'off' ? false : undefined) },
  date: { what: 'a year, a month or a day, like 2024, 2024-03 or 2024-03-01', parse: dateOf },
  service: fromSchema(`a service: ${sources.join(', ')}`, source),
  role: fromSchema(`a role: ${roles.join(', ')}`, role),
  name: fromSchema('a name of 1 to 200 characters', label),
  tag: fromSchema('a tag of 1 to 200 characters', label),
  conversation: fromSchema('the id of a conversation', conversationId, '“vivim list” shows them'),
  message: fromSchema('the id of a message', messageId, '“vivim show” shows them'),
  unit: fromSchema('the id of a part of a message', unitId, '“vivim share --preview” shows them'),
  account: fromSchema('an account’s DID, did:key:z6Mk…', did, '“vivim account list” shows them'),
  cursor: fromSchema('the “next” value of an earlier result', cursor),
  host: setting(settingExpectations.host, settings.shape.host),
  port: setting(settingExpectations.port, settings.shape.port),
  hostName: setting('a host name, like vivim.example.org or 192.168.1.5:4747', settings.shape.names.unwrap().element),
  fingerprint: fromSchema(
    'a SHA-256 in pairs of hexadecimal digits, like 0A:1B:…',
    authorityFingerprint,
    '“vivim tls status” on the other node shows it',
  ),
  revokedChanges: fromSchema('“bring” or “leave”', revokedChanges),
  code: textThat('a pairing code, like ABCD-EFGH', (text) => readCode(text) !== undefined),
  publicUrl: setting(settingExpectations.publicUrl, settings.shape.publicUrl),
  proxy: setting('an address or a range, like 10.0.0.1 or 10.0.0.0/8', settings.shape.trustedProxies.unwrap().element),
  file: textThat('the name of a file', (text) => text !== ''),
  directory: textThat('the name of a directory', (text) => text !== ''),
} as const satisfies Record<string, Validator>

/** Throws `bad-request` for an invalid value, naming the option, the expected value and the actual one. */
export function parseArgument<T>(name: string, { what, hint, parse }: Validator<T>, text: string): T {
  const value = parse(text)
  if (value === undefined)
    throw new VivimError('bad-request', `${name} takes ${what}, not “${truncate(text, 60)}”${hint ? `; ${hint}` : ''}.`)
  return value
}
