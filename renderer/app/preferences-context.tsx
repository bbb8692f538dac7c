import { createContext, useContext } from 'react'
import { type PreferenceManager, type Preferences, usePreferences } from './preferences.ts'

const Context = createContext<PreferenceManager | undefined>(undefined)
export const PreferenceProvider = Context

/** Returns the UI preferences and their setter. */
export function usePreference(): [Preferences, PreferenceManager['change']] {
  const keeper = useContext(Context)
  if (!keeper) throw new Error('There are no preferences above this component.')
  return [usePreferences(keeper), keeper.change]
}
