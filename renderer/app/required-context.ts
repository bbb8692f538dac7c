import { createContext, useContext } from 'react'

/** Returns a provider, and a hook that reads its value and throws if there is none. */
export function requiredContext<Value>(name: string) {
  const Context = createContext<Value | undefined>(undefined)
  // biome-ignore lint/correctness/noComponentHookFactories: each context is created once, at module level.
  function useValue(): Value {
    const value = useContext(Context)
    if (!value) throw new Error(`There is no ${name} provider above this component.`)
    return value
  }
  return [Context, useValue] as const
}
