import { useState } from 'react'
import { devices } from '../../../../node-core/contract/api/devices.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Command } from '../../../components/command.tsx'
import { Notice } from '../../../components/notice.tsx'
import { PhraseForm } from '../../locked/phrase-form.tsx'

/** Shown when this node cannot authorize devices. The recovery phrase grants that permission. */
export function CannotPair() {
  const text = useText()
  const host = useHost()
  const [typing, setTyping] = useState(false)
  const close = () => setTyping(false)
  return (
    <>
      <Notice>
        <p>{text('devices.cannot')}</p>
        {!host.offers('phrase.keep-root') ? (
          <Command line="vivim account root --warm" hint={text('devices.cannot.words')} />
        ) : (
          !typing && (
            <Button kind="quiet" onClick={() => setTyping(true)}>
              {text('devices.cannot.give')}
            </Button>
          )
        )}
      </Notice>
      {typing && (
        <PhraseForm
          action={text('devices.cannot.give')}
          give={async (call, phrase) => {
            await host.call('phrase.keep-root', { phrase })
            const { items } = await call(devices['devices.list'], {})
            return items.some(({ current, capabilities }) => current && capabilities.includes('grant'))
          }}
          confirm={(mayAdd) => text(mayAdd ? 'devices.cannot.given' : 'devices.cannot.later')}
          done={close}
          close={close}
        />
      )}
    </>
  )
}
