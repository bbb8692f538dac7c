import { use, useEffect, useRef, useState } from 'react'
import type { Unit } from '../../../../node-core/view/unit.ts'
import { useText } from '../../../app/language/language.tsx'
import { type InertType, useBlobUrl } from '../../../queries/library/blobs.ts'
import { OnPaper } from '../on-paper.ts'
import css from './attachment.module.css'
import { FileError } from './file-error.tsx'
import { PictureView } from './picture-view.tsx'

type File = NonNullable<Unit['file']>

/** A lazily loaded image that reserves its space and enlarges on click. */
export function Picture({ file, type, name }: { file: File; type: InertType; name: string }) {
  const text = useText()
  const [place, near] = useNear()
  const [open, setOpen] = useState(false)
  const [broken, setBroken] = useState(false)
  const { address, error, isError, refetch } = useBlobUrl(file.blob, type, near)
  const { width = 0, height = 0 } = file
  const ratio = width > 0 && height > 0 ? { aspectRatio: `${width} / ${height}`, inlineSize: `min(100%, ${width}px)` } : undefined
  const label = name || text('content.image')
  if (isError) return <FileError file={file} name={label} error={error} again={() => void refetch()} />
  if (broken) return <p className={css.broken}>{text('content.image.broken', { name: label })}</p>
  return (
    <>
      <button
        ref={place}
        type="button"
        className={css.picture}
        style={ratio}
        data-pending={!address || undefined}
        data-sized={ratio !== undefined}
        aria-label={text('content.image.open', { name: label })}
        onClick={() => setOpen(true)}
      >
        {address && <img src={address} alt={label} onError={() => setBroken(true)} />}
      </button>
      {open && address && <PictureView address={address} name={label} close={() => setOpen(false)} />}
    </>
  )
}

/** Whether an element has come near the viewport. */
function useNear() {
  const place = useRef<HTMLButtonElement>(null)
  const [near, setNear] = useState(use(OnPaper))
  useEffect(() => {
    const element = place.current
    if (!element || near) return
    const observer = new IntersectionObserver((entries) => entries.some((entry) => entry.isIntersecting) && setNear(true), {
      rootMargin: '600px',
    })
    observer.observe(element)
    return () => observer.disconnect()
  }, [near])
  return [place, near] as const
}
