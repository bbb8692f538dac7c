import { useEffect } from 'react'
import { useToast } from '../../components/overlays/toasts.tsx'
import { useText } from '../language/language.tsx'
import { useOffline } from '../offline-context.tsx'

/** Offers to reload when a UI update has been downloaded. */
export function UpdatePrompt() {
  const text = useText()
  const toast = useToast()
  const install = useOffline()?.install
  useEffect(() => {
    install?.onNewer((activate) => toast({ words: text('app.newer'), action: { words: text('app.newer.load'), act: activate } }))
  }, [install, toast, text])
  return null
}
