/** A share's link, and what to do while it does not open for other people. */
import type { ReactNode } from 'react'
import { useIntl } from 'react-intl'
import type { Share } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRole } from '../../../queries/hosting.ts'
import { useNodeAddress } from '../../../queries/node-address.ts'
import { useTunnel, useWebAddress } from '../../../queries/web-address.ts'
import { useWebAddressDialog } from '../../../screens/network/web-address/use-dialog.tsx'
import { CopyButton } from '../../copy-button.tsx'
import { Disclosure } from '../../forms/disclosure.tsx'
import { Field } from '../../forms/fields.tsx'
import { Notice } from '../../notice.tsx'
import { ShareSheetButton } from '../../share-sheet.tsx'
import { HostedFacts, MakeLink, type MakeProps } from '../links/hosted-link.tsx'
import css from '../social.module.css'
import { ShareAsFile } from './share-file.tsx'

/** Says that a link or public page will not open, and offers a web address or `asFile`. Renders nothing while links work. */
export function NeedsAddress({ kind, asFile }: { kind: 'link' | 'public'; asFile?: ReactNode }) {
  const text = useText()
  const use = kind === 'link' ? 'links' : 'profile'
  const state = useWebAddress(true, use)?.state
  const { button, dialog } = useWebAddressDialog(use)
  return (
    <>
      {state && state !== 'ready' && (
        <Notice kind="warning">
          <p role="status">{text(state === 'down' ? 'address.down' : `address.needed.${kind}`)}</p>
          <div className={css.row}>
            {button(text(state === 'down' ? 'address.check' : 'address.get'))}
            {asFile}
          </div>
        </Notice>
      )}
      {dialog}
    </>
  )
}

/** The alternative to a link host. */
export function GetAddress() {
  const text = useText()
  const { button, dialog } = useWebAddressDialog('links')
  return (
    <div className={css.row}>
      <p className={css.soft}>{text('links.own-address')}</p>
      {button(text('address.get'))}
      {dialog}
    </div>
  )
}

/** A share's secret link or public page, if it has one. */
export function ShareLink(props: MakeProps) {
  const { share, failure } = props
  const text = useText()
  const intl = useIntl()
  const own = useNodeAddress() ?? ''
  const hasAddress = Boolean(useWebAddress(share.reachable !== undefined)?.url)
  if (share.reachable === undefined || share.state === 'expired') return null
  const target = share.link ?? share.url
  const link = target?.startsWith('/') ? own + target : target
  const field = link && (
    <>
      <Field label={text('social.audience.link')} readOnly value={link} onFocus={(event) => event.target.select()} />
      <div className={css.row}>
        <CopyButton content={link} wide />
        {share.reachable && <ShareSheetButton url={link} />}
      </div>
    </>
  )
  if (share.hostedLink?.state === 'live')
    return (
      <>
        {field}
        <HostedFacts share={share} />
      </>
    )
  const makeLink = share.policy.link && <MakeLink {...props} />
  if (share.policy.link && (!share.link || (failure && !share.reachable))) return makeLink
  return (
    <>
      {!share.reachable && makeLink}
      <NeedsAddress kind={share.link ? 'link' : 'public'} asFile={<ShareAsFile share={share.id} />} />
      {share.reachable && share.linkLostAt && (
        <Notice>
          <p>{text('address.lost', { when: intl.formatDate(share.linkLostAt, { dateStyle: 'medium', timeStyle: 'short' }) })}</p>
        </Notice>
      )}
      {share.reachable || hasAddress ? field : field && <Disclosure title={text('address.local')}>{field}</Disclosure>}
      {share.reachable && <LinkLifetime />}
      {share.reachable && makeLink}
    </>
  )
}

/** A link through a tunnel depends on the user's computer, which the link itself does not show. */
function LinkLifetime() {
  const text = useText()
  const tunnel = useTunnel(useRole().data?.role === 'operator')
  if (!tunnel?.traits || tunnel.level === 'devices') return null
  return <p className={css.soft}>{text(tunnel.traits.temporary ? 'address.until-restart' : 'address.while-on')}</p>
}

/** In a list: marks a link that ended with an earlier address, and gives the new one. */
export function LostLink({ share: { link, url, linkLostAt, reachable, state } }: { share: Share }) {
  const text = useText()
  const target = link ?? url
  if (!linkLostAt || !reachable || !target || state !== 'active') return null
  return (
    <div className={`${css.row} ${css.aboveLink}`}>
      <span className={css.soft}>{text('address.lost.short')}</span>
      <CopyButton content={target} what={text('address.lost.copy')} wide />
    </div>
  )
}
