import { useCallback, useState } from 'react'
import { ErrorNotice } from '../../components/notice.tsx'

/** Runs an async action and tracks its pending and error state. */
export function useAsyncAction(): [run: (act: () => Promise<unknown>) => void, pending: boolean, error: unknown] {
  const [pending, setPending] = useState(false)
  const [error, setError] = useState<unknown>()
  const run = useCallback((act: () => Promise<unknown>) => {
    setPending(true)
    setError(undefined)
    act()
      .catch(setError)
      .finally(() => setPending(false))
  }, [])
  return [run, pending, error]
}

export const ActionError = ({ error }: { error: unknown }) => (error === undefined ? null : <ErrorNotice error={error} />)
