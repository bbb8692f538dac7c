/** A tunnel that is turned on: its address and the result of the check, or its problem with one next step. */
import { type TunnelStatus, tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { CodeLine } from '../../../components/command.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Notice } from '../../../components/notice.tsx'
import { ActionButton } from '../../../components/social/controls.tsx'
import css from '../../../components/social/social.module.css'
import { useRead, useSnapshot } from '../../../queries/api.ts'
import { QrCode } from '../../settings/devices/qr-code.tsx'
import { Caveats } from './advanced.tsx'
import { Install, OutsideButton } from './install.tsx'

/** `offersLinks` adds a button that makes links use an address which only the user's devices use so far. */
export function TunnelState({ status, offersLinks }: { status: TunnelStatus; offersLinks: boolean }) {
  const text = useText()
  const { state, url, reachability, problem, federating, traits, choice } = status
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
        {problem && <Problem problem={problem} provider={choice?.provider} />}
      </div>
      {isUp && url && <PublicAddress url={url} withCode={result === 'unknown'} />}
      {isUp && traits && <Caveats traits={traits} />}
      {isUp && choice && !federating && offersLinks && (
        <div className={css.row}>
          <p className={css.soft}>{text('tunnel.private')}</p>
          <ActionButton
            label={text('tunnel.federate')}
            action={(call) => call(tunnel['tunnel.up'], { ...choice, federate: true })}
          />
        </div>
      )}
    </>
  )
}

function Problem({ problem, provider }: { problem: NonNullable<TunnelStatus['problem']>; provider: string | undefined }) {
  const text = useText()
  const { code, step, link } = problem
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
      {link && (step === 'allow' || step === 'sign-in') && (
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

export function PublicAddress({ url, withCode }: { url: string; withCode: boolean }) {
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
