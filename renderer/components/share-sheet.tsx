/** A phone's share sheet, which passes an invite, a link or a file to another app. */
import { Share } from 'lucide-react'
import { useText } from '../app/language/language.tsx'
import { Button } from './button.tsx'
import { useToast } from './overlays/toasts.tsx'
import { downloadBlob } from './save-file.ts'

/** Some desktop browsers have a sheet too, but people there expect to copy and to save. */
const hasSheetFor = (data: ShareData): boolean =>
  'canShare' in navigator && matchMedia('(pointer: coarse)').matches && navigator.canShare(data)

/** Renders nothing where there is no sheet. */
export function ShareSheetButton(data: Pick<ShareData, 'text' | 'url' | 'files'>) {
  const text = useText()
  const toast = useToast()
  if (!hasSheetFor(data)) return null
  const share = (): Promise<void> =>
    navigator.share(data).catch((error: unknown) => {
      if (!(error instanceof DOMException && error.name === 'AbortError')) toast({ words: text('repair.sheet.refused') })
    })
  return (
    <Button onClick={() => void share()}>
      <Share size={16} aria-hidden />
      {text('repair.sheet.open')}
    </Button>
  )
}

/**
 * Saves a page, and returns it for `ShareSheetButton`. A sheet opens only right after a tap, so it cannot follow the time that
 * making the page takes.
 */
export function savePage({ name, html }: { name: string; html: string }): File {
  downloadBlob(new Blob([html], { type: 'application/octet-stream' }), name)
  return new File([html], name, { type: 'text/html' })
}
