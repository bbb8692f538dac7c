/** The tokens feature's interface for other features. */
export type { Tokens } from './tokens.ts'
