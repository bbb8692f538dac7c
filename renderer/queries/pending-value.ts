import type { UseMutationResult } from '@tanstack/react-query'
import { useState } from 'react'

/**
 * Returns the value that is being saved, and a function that saves one. A mutation reports its `variables` only after the
 * event, by when React has reset a checkbox or radio button to its old state.
 */
export function usePendingValue<Result, Value>({
  mutate,
}: UseMutationResult<Result, Error, Value>): [Value | undefined, (value: Value) => void] {
  const [pending, setPending] = useState<Value>()
  function save(value: Value): void {
    setPending(value)
    mutate(value, { onSettled: () => setPending(undefined) })
  }
  return [pending, save]
}
