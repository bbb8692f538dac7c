import { useHost } from '../app/host-context.tsx'
import { useText } from '../app/language/language.tsx'
import { HelpText } from './parts.tsx'

/** Explains where to run the CLI commands shown above it. */
export function CommandHint() {
  const text = useText()
  return useHost().commandLine ? <HelpText>{text('settings.commands')}</HelpText> : null
}
