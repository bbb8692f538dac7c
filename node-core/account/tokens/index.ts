/** The tokens feature's interface for other features. */
export type { IssuedTokens } from './grants.ts'
export type { Tokens } from './tokens.ts'
