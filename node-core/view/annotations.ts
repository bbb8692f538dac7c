import { createContext, type ReactNode } from 'react'

/** What the app adds to a post's units, which are named by their index. A call is shown together with its result. */
export interface Annotations {
  /** Whether something is added at this unit, so that it should not start folded away. */
  has(unit: number): boolean
  before(units: readonly number[]): ReactNode
  around(units: readonly number[], shown: ReactNode): ReactNode
}

export const AnnotationsContext = createContext<Annotations | undefined>(undefined)
