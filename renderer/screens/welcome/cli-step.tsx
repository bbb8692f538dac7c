import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Command, useAddressed } from '../../components/command.tsx'
import type { MessageId } from '../../messages/shape.ts'
import css from './welcome.module.css'

/** Describes a `vivim` subcommand. Renders nothing without the CLI. */
export function CliStep({ words, command }: { words: MessageId; command: string }) {
  const text = useText()
  const { commandLine } = useHost()
  const addressed = useAddressed()
  if (!commandLine) return null
  const within = addressed(`npm run -s vivim -- ${command}`)
  return (
    <div className={css.step}>
      <p>{text(words)}</p>
      <Command line={`vivim ${command}`} hint={text('app.clone', { line: within })} within={within} />
    </div>
  )
}
