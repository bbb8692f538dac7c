import { createContext, use } from 'react'

/** Whether the conversation's text is on the screen. What is not needed to read it waits for that. */
export const AfterText = createContext(true)

export const useAfterText = (): boolean => use(AfterText)
