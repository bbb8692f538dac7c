import { createContext, useContext } from 'react'
import { type PreferenceKeeper, type Preferences, usePreferences } from './preferences.ts'

const Context = createContext<PreferenceKeeper | undefined>(undefined)
export const PreferenceProvider = Context

/** Returns the UI preferences and their setter. */
export function usePreference(): [Preferences, PreferenceKeeper['change']] {
  const keeper = useContext(Context)
  if (!keeper) throw new Error('There are no preferences above this component.')
  return [usePreferences(keeper), keeper.change]
}
