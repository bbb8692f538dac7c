import { createPortal } from 'react-dom'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import css from './print-sheet.module.css'

/** While this button is shown, the page prints as the recovery sheet alone. */
export function PrintSheet({ sheet }: { sheet: string }) {
  return (
    <>
      <Button onClick={() => window.print()}>{useText()('protect.sheet.print')}</Button>
      {createPortal(<pre className={css.sheet}>{sheet}</pre>, document.body)}
    </>
  )
}
