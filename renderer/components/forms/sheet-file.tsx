import { phraseOnSheet } from '../../../node-core/contract/recovery-sheet.ts'
import { useText } from '../../app/language/language.tsx'
import { FilePicker } from './file-picker.tsx'

/** A sheet has a few hundred characters. */
export const MAX_SHEET_LENGTH = 5000

/** Lets the user choose the file of a recovery sheet. `read` gets its words. */
export function SheetFile({ read }: { read: (words: string) => void }) {
  const choose = async ([file]: [File, ...File[]]) => read(phraseOnSheet(await file.slice(0, MAX_SHEET_LENGTH).text()))
  return <FilePicker label={useText()('household.sheet.file')} accept=".txt,text/plain" choose={choose} />
}
