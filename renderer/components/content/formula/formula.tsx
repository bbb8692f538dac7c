import { useEffect, useLayoutEffect, useRef, useState } from 'react'
import { useText } from '../../../app/language/language.tsx'

type Typeset = typeof import('./typeset.ts').typeset
let typeset: Typeset | undefined
let loading: Promise<Typeset> | undefined

/** Renders TeX. Shows the source while loading or on error. */
export function Formula({ source, display = false }: { source: string; display?: boolean | undefined }) {
  const text = useText()
  const place = useRef<HTMLSpanElement>(null)
  const [ready, setReady] = useState(typeset !== undefined)
  const [done, setDone] = useState<boolean>()

  useEffect(() => {
    if (ready) return
    let current = true
    loading ??= import('./typeset.ts').then((module) => module.typeset)
    void loading.then((loaded) => {
      typeset = loaded
      if (current) setReady(true)
    })
    return () => {
      current = false
    }
  }, [ready])
  useLayoutEffect(() => {
    if (ready && typeset && place.current) setDone(typeset(place.current, source, display))
  }, [ready, source, display])

  return (
    <span className={display ? 'v-display' : 'v-formula'} dir="ltr" data-pending={done === undefined || undefined}>
      <span ref={place} hidden={!done} />
      {!done && (
        <code className="v-tex" title={done === false ? text('content.formula.failed') : undefined}>
          {source}
        </code>
      )}
    </span>
  )
}
