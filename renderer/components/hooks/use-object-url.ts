import { useEffect, useState } from 'react'

/** An object URL for `bytes` as the media type `type`, revoked on unmount. */
export function useObjectUrl(bytes: Blob | undefined, type: string): string | undefined {
  const [url, setUrl] = useState<string>()
  useEffect(() => {
    if (!bytes) return
    const created = URL.createObjectURL(new Blob([bytes], { type }))
    setUrl(created)
    return () => {
      URL.revokeObjectURL(created)
      setUrl(undefined)
    }
  }, [bytes, type])
  return url
}
