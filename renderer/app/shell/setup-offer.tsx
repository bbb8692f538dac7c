import { useState } from 'react'
import { useLocation } from 'wouter'
import { push } from '../../../node-core/contract/api/social/push.ts'
import { Button } from '../../components/button.tsx'
import { useShownError } from '../../components/errors.ts'
import { isInstalled, needsHomeScreen, promptToInstall } from '../../device/install-prompt.ts'
import { canPush } from '../../offline/push.ts'
import { useRead } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'
import { PushError, useSubscribe } from '../../screens/settings/push.tsx'
import { useText } from '../language/language.tsx'
import css from './computer-away.module.css'

export default function SetupOffer({ close }: { close(): void }) {
  const text = useText()
  const [install, setInstall] = useState<'offered' | 'by-menu' | 'done'>(isInstalled() ? 'done' : 'offered')
  const [mayAsk] = useState(() => canPush() && Notification.permission !== 'denied')
  // The browser asks for its permission only right after a press, so the key is read before.
  const { data } = useRead(push['push.get'], {}, { enabled: mayAsk })
  const subscribe = useSubscribe()
  const notify = useWrite((call, publicKey: string) => subscribe(call, publicKey, false))
  useShownError(notify.error)
  const offersPush = data && !data.subscription && !notify.isDone
  const [path] = useLocation()
  if ((install === 'done' && !offersPush) || (path !== '/' && path !== '/feed')) return null
  async function ask(): Promise<void> {
    const isAccepted = await promptToInstall()
    setInstall(isAccepted === undefined ? 'by-menu' : isAccepted ? 'done' : 'offered')
  }
  return (
    <section className={css.offer} aria-label={text('phone.offer')}>
      <p aria-live="polite">
        {text(install === 'by-menu' ? `phone.offer.${needsHomeScreen() ? 'ios' : 'menu'}` : 'phone.offer.text')}
      </p>
      {notify.error instanceof Error && <PushError error={notify.error} />}
      <div>
        {install === 'offered' && <Button onClick={() => void ask()}>{text('phone.offer.install')}</Button>}
        {offersPush && (
          <Button disabled={notify.isPending} onClick={() => notify.run(data.publicKey)}>
            {text('phone.offer.push')}
          </Button>
        )}
        <Button kind="quiet" onClick={close}>
          {text('phone.offer.close')}
        </Button>
      </div>
    </section>
  )
}
