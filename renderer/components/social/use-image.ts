// biome-ignore lint/style/noRestrictedImports: loads a blob from any source.
import { useQuery } from '@tanstack/react-query'
import { useEffect, useState } from 'react'

/** Loads an image into an object URL. The fixed raster type keeps a disguised SVG or page from running when it is opened. */
export function useImage(key: readonly unknown[], load: (() => Promise<Blob>) | undefined): string | undefined {
  const { data } = useQuery({
    queryKey: ['image', ...key],
    queryFn: () => load?.(),
    enabled: load !== undefined,
    gcTime: 30_000,
    retry: false,
  })
  const [url, setUrl] = useState<string>()
  useEffect(() => {
    if (!data) return
    const created = URL.createObjectURL(new Blob([data], { type: 'image/png' }))
    setUrl(created)
    return () => {
      URL.revokeObjectURL(created)
      setUrl(undefined)
    }
  }, [data])
  return url
}
