import { Download } from 'lucide-react'
import { lazy, Suspense, useEffect, useState } from 'react'
import { useLocation, useSearch } from 'wouter'
import { useToast } from '../../components/overlays/toasts.tsx'
import { useText } from '../language/language.tsx'
import css from './drop-anywhere.module.css'
import { type Picked, pickDropped } from './picking.ts'
import { useUploads } from './uploads-context.tsx'

const ReadersDialog = lazy(() => import('./readers-dialog.tsx'))

/** Makes the whole window a drop target for files and folders, with an overlay during the drag. */
export function DropAnywhere() {
  const text = useText()
  const toast = useToast()
  const [, uploads] = useUploads()
  const [path, go] = useLocation()
  const [over, setOver] = useState(false)
  const [held, setHeld] = useState<readonly Picked[]>()
  const search = useSearch()
  const importScreen = path === '/welcome' ? '/welcome?step=import' : '/import'
  const showsReaders = path === importScreen || `${path}?${search}` === importScreen

  useEffect(() => {
    // Every element fires enter and leave events. Depth 0 means the drag left the window.
    let depth = 0
    const hold = (event: DragEvent) => {
      if (!holdsFiles(event)) return
      event.preventDefault()
      if (event.type === 'dragenter') depth += 1
      if (event.dataTransfer) event.dataTransfer.dropEffect = 'copy'
      setOver(true)
    }
    const leave = () => {
      depth = Math.max(0, depth - 1)
      if (depth === 0) setOver(false)
    }
    const drop = (event: DragEvent) => {
      depth = 0
      setOver(false)
      if (!holdsFiles(event) || !event.dataTransfer) return
      // Stop the browser from navigating to the file.
      event.preventDefault()
      // A screen that asks for an export again, to bring back deleted conversations, also means a dropped one.
      const restores = document.querySelector('[data-restores]') !== null
      const restore = (picked: readonly Picked[]) => uploads.add(picked.map((one) => ({ ...one, restores })))
      go(importScreen)
      pickDropped(event.dataTransfer).then(restores ? restore : showsReaders ? uploads.add : setHeld, () =>
        toast({ words: text('imports.unreadable-drop') }),
      )
    }
    window.addEventListener('dragenter', hold)
    window.addEventListener('dragover', hold)
    window.addEventListener('dragleave', leave)
    window.addEventListener('drop', drop)
    return () => {
      window.removeEventListener('dragenter', hold)
      window.removeEventListener('dragover', hold)
      window.removeEventListener('dragleave', leave)
      window.removeEventListener('drop', drop)
    }
  }, [uploads, importScreen, showsReaders, go, text, toast])

  if (held) {
    const close = (): void => setHeld(undefined)
    const start = (): void => {
      close()
      uploads.add(held)
    }
    return (
      <Suspense>
        <ReadersDialog files={held} start={start} close={close} />
      </Suspense>
    )
  }
  if (!over) return null
  return (
    <div className={css.over} role="status">
      <div className={css.words}>
        <Download size={24} aria-hidden />
        <p>{text('imports.drop')}</p>
        <small>{text('imports.drop.what')}</small>
      </div>
    </div>
  )
}

const holdsFiles = ({ dataTransfer }: DragEvent): boolean => dataTransfer?.types.includes('Files') ?? false
