import { createContext } from 'react'

/** True within a print layout, where nothing can be scrolled to, opened or enlarged. */
export const OnPaper = createContext(false)
