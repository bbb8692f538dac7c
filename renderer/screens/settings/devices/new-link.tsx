import { useId, useState } from 'react'
import { useIntl } from 'react-intl'
import { auth } from '../../../../node-core/contract/api/auth.ts'
import type { Capability } from '../../../../node-core/contract/method.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useSession } from '../../../app/session/session-context.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import fields from '../../../components/forms/fields.module.css'
import { ErrorNotice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useStatus } from '../../../queries/status.ts'
import { useWrite } from '../../../queries/write.ts'
import css from './new-link.module.css'
import { grantableLevels, type Right, rights } from './session-rights.ts'

/** Makes a sign-in link for another browser and shows it, once. */
export function NewLink({ own, close }: { own: readonly Capability[]; close: () => void }) {
  const text = useText()
  const offered = grantableLevels(own)
  const [right, setRight] = useState<Right>(offered.at(-1) ?? 'read')
  const make = useWrite(auth['links.create'], { reload: false })
  return (
    <Modal title={text('settings.link.title')} close={close}>
      {make.answer ? (
        <MadeLink behind={make.answer.link} expires={make.answer.expiresAt} />
      ) : (
        <>
          <p>{text('settings.link.text')}</p>
          <Choice
            label={text('settings.link.may')}
            value={right}
            change={setRight}
            options={offered.map((one) => ({
              value: one,
              label: text(`settings.link.may.${one}`),
              more: text(`settings.link.may.${one}.more`),
            }))}
          />
          <ErrorNotice error={make.error} />
        </>
      )}
      <div className={dialog.actions}>
        <Button onClick={close}>{text(make.answer ? 'app.done' : 'app.cancel')}</Button>
        {!make.answer && (
          <Button kind="primary" aria-busy={make.isPending} onClick={() => make.run({ capabilities: [...rights[right]] })}>
            {text('settings.link.make')}
          </Button>
        )}
      </div>
    </Modal>
  )
}

/** Selects the new link for copying. */
const select = (field: HTMLInputElement | null) => field?.select()

function MadeLink({ behind, expires }: { behind: string; expires: number }) {
  const text = useText()
  const intl = useIntl()
  const field = useId()
  const { data: status } = useStatus()
  const inBrowser = useSession() !== undefined
  const left = Math.max(0, Math.ceil((expires - useNow(1000)) / 1000))
  // The desktop window has no usable origin, so it uses the node's address.
  const link = `${inBrowser ? location.origin : (status?.address ?? '')}${behind}`
  const two = { minimumIntegerDigits: 2 }
  return (
    <>
      <label htmlFor={field}>{text('settings.link.made')}</label>
      <div className={css.link}>
        <input
          id={field}
          className={fields.field}
          data-exact
          dir="ltr"
          readOnly
          ref={select}
          autoComplete="off"
          value={link}
          onFocus={({ target }) => target.select()}
        />
        <CopyButton content={link} wide />
      </div>
      <p className={css.left} data-over={left === 0 || undefined}>
        {left > 0
          ? text('settings.link.left', {
              time: `${intl.formatNumber(Math.floor(left / 60))}:${intl.formatNumber(left % 60, two)}`,
            })
          : text('settings.link.over')}
      </p>
      <p role="status" className="visually-hidden">
        {left === 0 && text('settings.link.over')}
      </p>
      {status?.reach === 'machine' && <p className={css.soft}>{text('settings.link.machine')}</p>}
    </>
  )
}
