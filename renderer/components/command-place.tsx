import { useHost } from '../app/host-context.tsx'
import { useText } from '../app/language.tsx'
import { Soft } from './parts.tsx'

/** Explains where to run the CLI commands shown above it. */
export function CommandPlace() {
  const text = useText()
  return useHost().commandLine ? <Soft>{text('settings.commands')}</Soft> : null
}
