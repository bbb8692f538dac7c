import { type ComponentType, createElement, type ReactNode, useEffect, useState } from 'react'

/**
 * A code-split component that shows `meanwhile` while loading and throws load errors during render.
 * Avoids React's `lazy`, because Suspense delays even a fast load by about 300 ms to prevent flicker.
 */
export function lazyComponent<Props extends object>(
  load: () => Promise<{ default: ComponentType<Props> }>,
): { readonly Part: ComponentType<Props & { meanwhile?: ReactNode }>; readonly begin: () => Promise<unknown> } {
  let loaded: ComponentType<Props> | undefined
  const begin = async () => {
    loaded ??= (await load()).default
    return loaded
  }
  // biome-ignore lint/correctness/noComponentHookFactories: called once at module level, like `lazy`
  function Part(props: Props & { meanwhile?: ReactNode }) {
    const [Here, setHere] = useState(() => loaded)
    const [failed, setFailed] = useState<{ error: unknown }>()
    useEffect(() => {
      // Check state, not `loaded`: the module may have arrived since this render, and nothing else would re-render.
      if (Here) return
      let gone = false
      begin().then(
        (Loaded) => gone || setHere(() => Loaded),
        (error: unknown) => gone || setFailed({ error }),
      )
      return () => {
        gone = true
      }
    }, [Here])
    if (failed) throw failed.error
    return Here ? createElement(Here, props) : props.meanwhile
  }
  return { Part, begin }
}
