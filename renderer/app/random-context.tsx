import { createContext, useContext } from 'react'

/** Returns cryptographically secure random bytes. */
export type Random = (length: number) => Uint8Array

const Context = createContext<Random | undefined>(undefined)
export const RandomProvider = Context

export function useRandom(): Random {
  const random = useContext(Context)
  if (!random) throw new Error('There is no chance above this component.')
  return random
}
