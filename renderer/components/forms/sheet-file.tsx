import { phraseOnSheet } from '../../../node-core/contract/recovery-sheet.ts'
import { useText } from '../../app/language/language.tsx'
import css from './sheet-file.module.css'

/** A sheet has a few hundred characters. */
export const MAX_SHEET_LENGTH = 5000

/** Lets the user choose the file of a recovery sheet. `read` gets its words. */
export function SheetFile({ read }: { read: (words: string) => void }) {
  async function choose(file: File | undefined): Promise<void> {
    if (file) read(phraseOnSheet(await file.slice(0, MAX_SHEET_LENGTH).text()))
  }
  return (
    <label className={css.label}>
      {useText()('household.sheet.file')}
      <input type="file" accept=".txt,text/plain" onChange={({ target }) => void choose(target.files?.[0])} />
    </label>
  )
}
