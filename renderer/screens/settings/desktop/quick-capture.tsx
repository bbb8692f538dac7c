import type { KeyboardEvent } from 'react'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { isMac } from '../../../app/shell/is-mac.ts'
import { Button } from '../../../components/button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { Field } from '../../../components/forms/fields.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useHostRead } from '../../../queries/host.ts'
import { useWrite } from '../../../queries/write.ts'
import { Part } from '../part.tsx'
import { acceleratorOf } from './accelerator.ts'
import css from './quick-capture.module.css'

/** The global quick-capture shortcut setting. Desktop only. */
export function QuickCapture() {
  const text = useText()
  const host = useHost()
  const { data: shortcut, refetch } = useHostRead('capture.shortcut', host.offers('capture.shortcut'))
  const choose = useWrite((_, keys: string | null) => host.call('capture.choose', { keys }).finally(refetch), { reload: false })
  if (!shortcut) return null
  const { keys, is } = shortcut
  const press = (event: KeyboardEvent) => {
    // Do not trap keyboard focus.
    if (event.key === 'Tab' || event.key === 'Escape') return
    event.preventDefault()
    const pressed = acceleratorOf(event.nativeEvent, isMac)
    if (pressed) void choose.run(pressed)
  }
  return (
    <Part folded={keys === null} title={text('settings.capture')}>
      <p>{text('settings.capture.text')}</p>
      <div className={`${fields.form} ${css.form}`}>
        <Field
          label={text('settings.capture.keys')}
          more={text('settings.capture.hint')}
          dir="ltr"
          readOnly
          placeholder={text('settings.capture.none')}
          value={keys?.split('+').join(' + ') ?? ''}
          onKeyDown={press}
        />
        <p role="status" className={css.state} data-state={is}>
          {is !== 'off' && text(`settings.capture.is.${is}`)}
        </p>
        <ErrorNotice error={choose.error} />
        {keys !== null && (
          <Actions>
            <Button aria-busy={choose.isPending} onClick={() => choose.run(null)}>
              {text('settings.capture.off')}
            </Button>
          </Actions>
        )}
      </div>
    </Part>
  )
}
