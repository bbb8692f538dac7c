import { useHost } from '../app/host-context.tsx'
import css from './command.module.css'

interface LineProps {
  readonly line: string
  readonly hint?: string
  readonly within?: string
}

/**
 * Shows a `vivim` command with a hint. `within` is a part of the hint to format as code. Renders nothing without the CLI, so
 * callers must also offer a button.
 */
export function Command(props: LineProps) {
  return useHost().commandLine ? <CodeLine {...props} /> : null
}

/** A literal value to copy, such as a path. */
export function CodeLine({ line, hint, within }: LineProps) {
  const [before, after] = hint && within ? hint.split(within) : [hint]
  return (
    <div className={css.command}>
      <code dir="ltr">{line}</code>
      {hint && (
        <small>
          {before}
          {within && <code dir="ltr">{within}</code>}
          {after}
        </small>
      )}
    </div>
  )
}
