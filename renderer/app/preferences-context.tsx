import { createContext, useContext } from 'react'
import { type PreferenceManager, type Preferences, usePreferences } from './preferences.ts'

const Context = createContext<PreferenceManager | undefined>(undefined)
export const PreferenceProvider = Context

/** Unlike `usePreference`, this does not render the component again after a change. */
export function usePreferenceManager(): PreferenceManager {
  const keeper = useContext(Context)
  if (!keeper) throw new Error('There are no preferences above this component.')
  return keeper
}

/** Returns the UI preferences and their setter. */
export function usePreference(): [Preferences, PreferenceManager['change']] {
  const keeper = usePreferenceManager()
  return [usePreferences(keeper), keeper.change]
}
