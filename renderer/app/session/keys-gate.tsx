import { lazy, type ReactNode, Suspense, useEffect, useState } from 'react'
import type { KeysState } from '../../../node-core/contract/desktop/shell-keys.ts'
import { Opening } from '../../screens/gate/opening.tsx'
import { Starting } from '../../screens/gate/starting.tsx'
import { useDrafts } from '../drafts-context.tsx'
import type { Host } from '../host.ts'
import { useSlow } from '../use-slow.ts'

const Locked = lazy(() => import('../../screens/locked/locked.tsx'))

/** Renders the children unless the app is locked, needs a passphrase or cannot reach the keychain. */
export function KeysGate({ host, children }: { host: Host; children: ReactNode }) {
  const state = useKeysState(host)
  const late = useSlow(state?.is === 'opening')
  const drafts = useDrafts()
  const open = state?.is === 'open'
  useEffect(() => {
    if (open) void drafts.restore()
  }, [open, drafts])
  if (!state) return <Starting />
  // Screens mount while the node starts, so their requests are already queued. Locking unmounts them.
  if (state.is === 'open' || state.is === 'opening')
    return (
      <>
        {children}
        <Opening late={late} />
      </>
    )
  return (
    <Suspense fallback={<Starting />}>
      <Locked state={state} host={host} />
    </Suspense>
  )
}

/** Undefined until the host responds. Always open in a browser. */
function useKeysState(host: Host): KeysState | undefined {
  const [state, setState] = useState<KeysState | undefined>(host.offers('keys.state') ? undefined : { is: 'open' })
  useEffect(() => {
    if (!host.offers('keys.state')) return
    let reported = false
    const off = host.on((event) => {
      if (event.type !== 'keys') return
      reported = true
      setState(event.state)
    })
    // biome-ignore lint/plugin: a read that the shell's events keep current.
    host.call('keys.state', undefined).then(
      (first) => reported || setState(first),
      // Render anyway: failing requests show their own errors.
      () => reported || setState({ is: 'open' }),
    )
    return off
  }, [host])
  return state
}
