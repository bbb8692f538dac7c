import { requiredContext } from './required-context.ts'

/** Returns cryptographically secure random bytes. */
export type Random = (length: number) => Uint8Array

export const [RandomProvider, useRandom] = requiredContext<Random>('randomness')
