import { createContext, useContext, useSyncExternalStore } from 'react'
import type { Upload, Uploads } from './uploads.ts'

const Context = createContext<Uploads | undefined>(undefined)
export const UploadsContext = Context

/** Returns the current uploads and the upload queue. */
export function useUploads(): [readonly Upload[], Uploads] {
  const uploads = useContext(Context)
  if (!uploads) throw new Error('There are no uploads above this component.')
  return [useSyncExternalStore(uploads.subscribe, () => uploads.current), uploads]
}

type PrivateImports = readonly [isPrivate: boolean, change: (isPrivate: boolean) => void]
export const PrivateImportsContext = createContext<PrivateImports>([false, () => undefined])

/** Whether what the user imports next is private from the start. The choice lasts until the window is closed. */
export const usePrivateImports = (): PrivateImports => useContext(PrivateImportsContext)
