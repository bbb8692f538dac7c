import { useText } from '../../app/language/language.tsx'
import { useAddressed } from '../../components/command.tsx'
import css from '../help/help.module.css'

const lines = [
  ['serve', 'vivim serve'],
  ['link', 'vivim link'],
  ['import', 'vivim import FILE …'],
  ['search', 'vivim search WORDS …'],
  ['show', 'vivim show ID'],
  ['export', 'vivim export FILE'],
  ['backup', 'vivim backup FILE'],
  ['restore', 'vivim restore FILE'],
  ['status', 'vivim status'],
  ['doctor', 'vivim doctor'],
  ['help', 'vivim help all'],
] as const

/** The most used `vivim` commands. */
export function Commands() {
  const addressed = useAddressed()
  const text = useText()
  return (
    <table className={css.table}>
      <thead>
        <tr>
          <th scope="col">{text('help.commands.type')}</th>
          <th scope="col">{text('help.commands.does')}</th>
        </tr>
      </thead>
      <tbody>
        {lines.map(([name, line]) => (
          <tr key={name}>
            <th scope="row">
              <code dir="ltr">{addressed(line)}</code>
            </th>
            <td>{text(`help.commands.${name}`)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}
