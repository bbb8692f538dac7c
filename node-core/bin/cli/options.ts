/** Option definitions and the global options. */
import { type Validator, validators } from './values/validators.ts'

interface Common {
  /** May be given several times. */
  readonly multiple?: true
  readonly short?: string
  readonly summary: string
}
export interface Switch extends Common {
  readonly type: 'boolean'
  readonly value?: never
}
export interface ValueOption extends Common {
  readonly type: 'string'
  /** Placeholder shown in the help, such as FILE or DATE. */
  readonly value: string
  /** Reads the value before the command runs. */
  readonly takes: Validator
  /** Maximum number of occurrences of a repeatable option. */
  readonly most?: number
}
export type Option = Switch | ValueOption
export type Options = Readonly<Record<string, Option>>

type Value<O extends Option> = O extends { takes: Validator<infer T> }
  ? O extends { multiple: true }
    ? readonly T[]
    : T | undefined
  : boolean
/** Parsed option values. An omitted option is false, an empty list or undefined. */
export type Values<O extends Options> = { readonly [Name in keyof O]: Value<O[Name]> }

/** Options accepted by every command. */
export const globals = {
  'data': {
    type: 'string',
    value: 'DIR',
    takes: validators.directory,
    summary: 'the data directory (default: VIVIM_DATA or the system’s data folder)',
  },
  'account': {
    type: 'string',
    value: 'DID',
    takes: validators.account,
    summary: 'the account to use, if the node hosts several',
  },
  'passphrase-file': {
    type: 'string',
    value: 'FILE',
    takes: validators.file,
    summary: 'reads the key file’s passphrase from FILE',
  },
  'json': { type: 'boolean', summary: 'prints JSON' },
  'help': { type: 'boolean', short: 'h', summary: 'shows help' },
} as const satisfies Options
export type Globals = Values<typeof globals>
