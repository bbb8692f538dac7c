/** “Get a web address”: chooses a program, follows its sign-in, and checks the result. */
import { useEffect, useRef, useState } from 'react'
import { delivery } from '../../../../node-core/contract/api/social/delivery.ts'
import { type TunnelStatus, tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { includesLevel } from '../../../../node-core/contract/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { useCapability } from '../../../app/session/session-context.tsx'
import { Button } from '../../../components/button.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { Pending } from '../../../components/social/controls.tsx'
import css from '../../../components/social/social.module.css'
import { useRead } from '../../../queries/api.ts'
import { useHomeServers } from '../../../queries/devices.ts'
import { useTunnel } from '../../../queries/web-address.ts'
import { useNetworkStatus } from '../connect.tsx'
import { AdvancedSetup, isOverlay } from './advanced.tsx'
import { Install, type Programs, programNames } from './install.tsx'
import { choiceFor, neededLevel, type Purpose } from './level.tsx'
import { ServerAddress } from './server-address.tsx'
import { TunnelState } from './state.tsx'

interface Props {
  purpose: Purpose
  close(): void
}

export default function WebAddressDialog({ purpose, close }: Props) {
  const text = useText()
  // Only the owner on the node's own computer may read this.
  const { data: programs, error } = useRead(tunnel['tunnel.programs'], {}, { watch: true })
  const status = useTunnel(programs !== undefined)
  const home = useRead(delivery['delivery.status'], {}).data?.home
  // Only the home node serves links and the profile.
  const isForOtherComputer = neededLevel[purpose] !== 'devices' && home?.device && !home.here
  const servers = useHomeServers(true)
  const server = servers.find(({ id, here }) => here || (isForOtherComputer && id === home.device))
  const mayManage = useCapability('admin')
  const step = useRef<HTMLDivElement>(null)
  const stage = `${status?.state} ${status?.problem?.step} ${status?.problem?.link} ${status?.level}`
  // biome-ignore lint/correctness/useExhaustiveDependencies: each stage removes the button that had the focus.
  useEffect(() => step.current?.focus(), [stage])
  return (
    <Modal title={text('address.get')} close={close}>
      <div ref={step} tabIndex={-1} data-autofocus className={`${css.stack} ${css.focusable}`}>
        {server && !server.here && mayManage ? (
          <ServerAddress server={server} needed={neededLevel[purpose]} close={close} />
        ) : server && (!server.here || isVivimError(error, 'forbidden')) ? (
          <p>{text('server.web.elsewhere')}</p>
        ) : isForOtherComputer ? (
          <p>{text('address.at-home', { name: home.name ?? '' })}</p>
        ) : isVivimError(error, 'forbidden') ? (
          <p>{text('address.elsewhere')}</p>
        ) : !programs || !status ? (
          <Pending error={error} />
        ) : status.state === 'off' ? (
          <Choose purpose={purpose} programs={programs} status={status} />
        ) : (
          <Progress purpose={purpose} close={close} status={status} />
        )}
      </div>
    </Modal>
  )
}

function Choose({ purpose, programs, status }: Pick<Props, 'purpose'> & { programs: Programs; status: TunnelStatus }) {
  const text = useText()
  const { data: peer } = useNetworkStatus()
  const [provider, setProvider] = useState<keyof typeof programNames>('tailscale')
  const forApps = purpose === 'apps'
  const offered = forApps ? (['tailscale'] as const) : (['tailscale', 'cloudflared'] as const)
  const advanced = peer && <AdvancedSetup last={status.choice} peer={peer} purpose={purpose} />
  const about = (
    <p>
      {text(forApps ? 'connect.problem.none' : 'address.about')} {text(`address.level.${neededLevel[purpose]}.more`)}
    </p>
  )
  if (peer?.torOnly)
    return (
      <>
        {about}
        {advanced}
      </>
    )
  return (
    <>
      {about}
      <Choice
        quiet
        label={text('address.kind')}
        value={provider}
        change={setProvider}
        options={offered.map((value) => ({
          value,
          label: text(`address.${value}`),
          more: text(choiceFor(purpose, { provider: value }).tailnet ? 'address.tailnet' : `address.${value}.more`),
        }))}
      />
      <div role="status" className={css.stack}>
        {programs[provider] ? (
          <p className={css.soft}>
            {text('address.found', { program: programNames[provider] })} {text('tunnel.untested')}
          </p>
        ) : (
          <Install program={provider} system={programs.system} />
        )}
      </div>
      <div className={dialog.actions}>
        <ActionButton
          kind="primary"
          disabled={!programs[provider]}
          label={text('address.continue')}
          action={(call) => call(tunnel['tunnel.up'], choiceFor(purpose, { provider }))}
        />
      </div>
      <Disclosure title={text(forApps ? 'address.advanced.apps' : 'address.advanced')}>{advanced}</Disclosure>
    </>
  )
}

function Progress({ purpose, close, status }: Props & { status: TunnelStatus }) {
  const text = useText()
  const isUnfit = purpose === 'apps' && (status.traits?.temporary || isOverlay(status.choice?.provider))
  const { choice, level = 'devices' } = status
  const isTooPrivate = !includesLevel(level, neededLevel[purpose]) || (choice?.tailnet && purpose !== 'phone')
  const isDone = status.state === 'up' && !isUnfit && !isTooPrivate
  return (
    <>
      <TunnelState status={status} />
      <p>
        {isTooPrivate && `${text('address.widen.ask')} `}
        {text(`address.level.${isTooPrivate ? neededLevel[purpose] : level}.more`)}
      </p>
      <div className={dialog.actions}>
        {(isUnfit || status.reachability !== 'reachable') && (
          <ActionButton label={text('address.another')} action={(call) => call(tunnel['tunnel.down'], {})} />
        )}
        {isTooPrivate && choice && (
          <ActionButton
            kind="primary"
            label={text(purpose === 'profile' ? 'address.widen.profile' : 'address.widen')}
            action={(call) => call(tunnel['tunnel.up'], choiceFor(purpose, choice))}
          />
        )}
        {isDone && (
          <Button kind="primary" onClick={close}>
            {text('app.done')}
          </Button>
        )}
      </div>
    </>
  )
}
