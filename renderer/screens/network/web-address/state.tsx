/** A tunnel that is turned on: its address and the result of the check, or its problem with one next step. */
import { type TunnelStatus, tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { CodeLine } from '../../../components/command.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Notice } from '../../../components/notice.tsx'
import css from '../../../components/social/social.module.css'
import { useRead, useSnapshot } from '../../../queries/api.ts'
import { QrCode } from '../../settings/devices/qr-code.tsx'
import { Caveats } from './advanced.tsx'
import { Install, OutsideButton } from './install.tsx'

export function TunnelState({ status }: { status: TunnelStatus }) {
  const text = useText()
  const { state, url, reachability, problem, traits, choice } = status
  const isUp = state === 'up'
  // `unknown` also stands for a check that has not finished, so it is shown only after one has.
  const check = useSnapshot(`tunnel-check ${url}`, tunnel['tunnel.check'], {}, { enabled: isUp && reachability === 'unknown' })
  const result = reachability === 'unknown' ? check.data?.reachability : reachability
  const line = isUp
    ? result
      ? (`tunnel.up.${result}` as const)
      : check.isError
        ? 'tunnel.up.unknown'
        : 'address.checking'
    : 'tunnel.connecting'
  return (
    <>
      <div role="status" className={css.stack}>
        {(isUp || !problem) && <b>{text(line)}</b>}
        {problem && <Problem problem={problem} choice={choice} />}
      </div>
      {isUp && url && <PublicAddress url={url} withCode={result === 'unknown'} />}
      {isUp && traits && <Caveats traits={traits} />}
      {isUp && choice?.tailnet && <p>{text('address.tailnet')}</p>}
    </>
  )
}

function Problem({ problem, choice }: { problem: NonNullable<TunnelStatus['problem']>; choice: TunnelStatus['choice'] }) {
  const text = useText()
  const { code, link } = problem
  const provider = choice?.provider
  const step = problem.step === 'allow' && choice?.tailnet ? 'https' : problem.step
  const system = useRead(tunnel['tunnel.programs'], {}, { enabled: code === 'program-missing' }).data?.system
  if (code === 'program-missing' && system && (provider === 'tailscale' || provider === 'cloudflared'))
    return <Install program={provider} system={system} />
  if (!step)
    return (
      <Notice kind="warning">
        <p>{text(`tunnel.problem.${code}`)}</p>
        <p className={css.soft} lang="en" dir="ltr">
          {problem.text}
        </p>
      </Notice>
    )
  return (
    <>
      <p>{text(`address.step.${step}`)}</p>
      {step === 'permit' && <CodeLine line="sudo tailscale set --operator=$USER" />}
      {link && (step === 'allow' || step === 'https' || step === 'sign-in') && (
        <OutsideButton href={link}>{text(`address.open.${step}`)}</OutsideButton>
      )}
      {!link && (step === 'sign-in' || step === 'turn-on') && (
        <div className={css.row}>
          <ActionButton kind="primary" label={text(`address.${step}`)} action={(call) => call(tunnel['tunnel.sign-in'], {})} />
        </div>
      )}
    </>
  )
}

function PublicAddress({ url, withCode }: { url: string; withCode: boolean }) {
  return (
    <>
      <div className={css.row}>
        <code dir="ltr">{url}</code>
        <CopyButton content={url} />
      </div>
      {withCode && url.startsWith('https:') && <QrCode content={url} label={url} />}
    </>
  )
}
