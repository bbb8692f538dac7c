/** Restore progress and result screens. */
import { useIntl } from 'react-intl'
import { useLocation } from 'wouter'
import type { KeysState } from '../../../node-core/contract/desktop/shell-keys.ts'
import { errorOf } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { onlyKnown } from '../../app/shell/known-devices.ts'
import { Button } from '../../components/button.tsx'
import { errorText } from '../../components/errors.ts'
import { formatBytes } from '../../components/format/bytes.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { Actions, HelpText } from '../../components/parts.tsx'
import { Progress } from '../../components/progress.tsx'
import { useWrite } from '../../queries/write.ts'
import { Gate } from '../gate/gate.tsx'

type RestoreState = Extract<KeysState, { is: 'restoring' | 'restored' | 'not-restored' }>

export function Restore({ state, host }: { state: RestoreState; host: Host }) {
  const text = useText()
  const intl = useIntl()
  const [, go] = useLocation()
  const { run, isPending: pending, error } = useWrite((_, name: 'restore.cancel' | 'restore.seen') => host.call(name, undefined))
  const cancel = () => void run('restore.cancel')
  const [, change] = usePreference()
  const seen = () => void run('restore.seen')
  const open = (address: string, devices: readonly Did[]) => () => {
    // The restored account's devices are not new, so do not warn about them.
    change({ devicesKnown: onlyKnown(devices) })
    go(address, { replace: true })
    seen()
  }
  switch (state.is) {
    case 'restoring': {
      // A zero total means the data is copied and the node is opening it.
      const { done, total } = state
      return (
        <Gate>
          <h1>{text('restore.progress')}</h1>
          <p>{text('restore.progress.text')}</p>
          <Progress label={text('restore.progress')} part={total > 0 ? done / total : undefined} />
          {total > 0 && (
            <>
              <div aria-live="off">
                {text('restore.progress.size', { done: formatBytes(done, intl), total: formatBytes(total, intl) })}
              </div>
              <ErrorNotice error={error} />
              <Button disabled={pending} onClick={cancel}>
                {text('app.cancel')}
              </Button>
            </>
          )}
        </Gate>
      )
    }
    case 'restored': {
      return (
        <Gate>
          <h1>{text(state.holds ? 'restore.done' : 'restore.done.empty')}</h1>
          <p>{text(state.holds ? 'restore.done.text' : 'restore.done.empty.text')}</p>
          <p>{text('restore.done.settings')}</p>
          {state.holds && <p>{text('restore.done.missing')}</p>}
          {state.holds && <p>{text('restore.done.phones')}</p>}
          <HelpText>
            {text('restore.done.aside')} <bdi dir="ltr">{state.aside}</bdi>
          </HelpText>
          <ErrorNotice error={error} />
          <Actions>
            <Button
              kind="primary"
              disabled={pending}
              onClick={open(state.holds ? '/restore/finish' : '/settings/devices', state.devices)}
            >
              {text(state.holds ? 'restore.finish' : 'restore.done.devices')}
            </Button>
            <Button disabled={pending} onClick={open('/', state.devices)}>
              {text('restore.done.open')}
            </Button>
          </Actions>
        </Gate>
      )
    }
    case 'not-restored':
      return (
        <Gate>
          <h1>{text('restore.failed')}</h1>
          <p>{errorText(errorOf(state), text)}</p>
          <HelpText>{text('restore.failed.text')}</HelpText>
          <ErrorNotice error={error} />
          <Button kind="primary" disabled={pending} onClick={seen}>
            {text('restore.failed.close')}
          </Button>
        </Gate>
      )
  }
}
