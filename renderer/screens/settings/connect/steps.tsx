import { useState } from 'react'
import { useIntl } from 'react-intl'
import { claudeLink, connectors } from '../../../../node-core/contract/api/connectors.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { PlainForm } from '../../../components/forms/form.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { HelpText } from '../../../components/parts.tsx'
import { useWrite } from '../../../queries/write.ts'
import css from './connect.module.css'
import { Consent } from './consent.tsx'

/** Japanese and Arabic keyboards type digits of their own. */
const digitsIn = (typed: string): string =>
  typed
    .normalize('NFKC')
    .replace(/[٠-٩۰-۹]/g, (digit) => String(digit.charCodeAt(0) % 16))
    .replace(/\D/g, '')

/** Each stage removes the button that had the focus. */
export function takeLostFocus(element: HTMLElement | null): void {
  if (document.activeElement === document.body) element?.focus()
}

/** The steps to take during the ten minutes: add the address in the app, and enter the number that its page shows. */
export function Steps({ url, until, approved }: { url: string; until: number; approved(): void }) {
  const text = useText()
  const intl = useIntl()
  const [typed, setTyped] = useState('')
  const find = useWrite(
    async (call, number: string) => ({ number, request: await call(connectors['connectors.find'], { number }) }),
    { reload: false },
  )
  const number = digitsIn(typed)
  function close(): void {
    find.reset()
    setTyped('')
  }
  return (
    <>
      <ol className={css.list} tabIndex={-1} ref={takeLostFocus}>
        <li>
          <p>{text('connect.step.add')}</p>
          <div className={css.row}>
            <code dir="ltr">{url}</code>
            <CopyButton content={url} />
          </div>
          <a href={claudeLink(url)} target="_blank" rel="noopener noreferrer">
            {text('connect.step.claude')}
          </a>
          <HelpText>{text('connect.step.chatgpt')}</HelpText>
        </li>
        <li>
          <PlainForm autoComplete="off" onSubmit={() => find.run(number)}>
            <p>{text('connect.step.number')}</p>
            <div className={css.row}>
              <input
                className={`${fields.field} ${css.number}`}
                aria-label={text('connect.number')}
                dir="ltr"
                inputMode="numeric"
                value={typed}
                onChange={({ target }) => setTyped(target.value)}
              />
              <Button kind="primary" type="submit" disabled={number.length !== 8 || find.isPending}>
                {text('address.continue')}
              </Button>
            </div>
          </PlainForm>
          <ErrorNotice error={find.error} words={isVivimError(find.error, 'not-found') && text('connect.number.unknown')} />
          <HelpText>{text('connect.until', { time: intl.formatTime(until) })}</HelpText>
        </li>
      </ol>
      {find.answer && <Consent {...find.answer} approved={approved} close={close} />}
    </>
  )
}
