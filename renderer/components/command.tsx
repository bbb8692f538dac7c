import { useHost } from '../app/host-context.tsx'
import { useStatus } from '../queries/status.ts'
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
export function Command({ line, ...props }: LineProps) {
  return <PlainCommand {...props} line={useAddressed()(line)} />
}

/** Returns a function that adds this node's `--data` and `--account` options to a command line. */
export function useAddressed(): (line: string) => string {
  const options = useStatus().data?.commandOptions ?? ''
  // A restore needs an empty directory, never this node's.
  return (line) => (/ (--data|--help)\b/.test(line) ? line : line + options)
}

/** Like {@link Command}, without this node’s options. Screens without a session must use it. */
export function PlainCommand(props: LineProps) {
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
