import { AtSign, type LucideIcon, Mail, Server, Waypoints } from 'lucide-react'
import { type ReactNode, useId } from 'react'
import { Link } from 'wouter'
import type { NodeOverview, RowName, Rows } from '../../../../node-core/contract/api/overview.ts'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { useCapability } from '../../../app/session/session-context.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import social from '../../../components/social/social.module.css'
import { useRouteCheck } from '../route-check.tsx'
import { TurnOnMail } from '../turn-on-mail.tsx'
import css from './overview.module.css'

export interface RowActions {
  isOperator: boolean
  /** The buttons that open the web address dialog. The page holds that dialog, because the buttons disappear once the address works. */
  getAddress: ReactNode
  publishProfile: ReactNode
}

const icons: Readonly<Record<RowName, LucideIcon>> = { server: Server, peer: Waypoints, mail: Mail, fediverse: AtSign }
const checkedRoutes = { server: 'web', peer: 'relay', mail: 'mail', fediverse: 'web' } as const

/** Chooses the sentence that explains a row. */
function aboutOf(name: RowName, { server, peer }: Rows) {
  if (name === 'server') {
    if (server.state === 'home' || server.state === 'home-away') return 'home'
    if (server.state === 'devices' || server.state === 'devices-down') return 'devices'
    return server.state === 'local' || server.state === 'lan' ? 'server' : 'web'
  }
  if (name !== 'peer') return name
  if (peer.state === 'outgoing' || peer.state === 'standby') return peer.state
  return peer.state.startsWith('relay') ? 'relay' : 'peer'
}

export function OverviewRow({ name, node, ...actions }: RowActions & { name: RowName; node: NodeOverview }) {
  const text = usePlaceText()
  const heading = useId()
  const mayChange = useCapability('admin') && actions.isOperator
  const check = useRouteCheck(text('overview.check'), checkedRoutes[name])
  const { state, tone, address, action } = node.rows[name]
  const title = text(`overview.name.${name}`)
  const values = { name: node.home ?? '' }
  const Icon = icons[name]
  const controls = {
    'get-address': actions.getAddress,
    'publish-profile': actions.publishProfile,
    'turn-on-mail': <TurnOnMail />,
    'check': check.button,
    'create-profile': (
      <Link href="/settings/profile" className={social.action}>
        {text('social.profile.create')}
      </Link>
    ),
  }
  return (
    <li className={css.row} data-tone={tone} aria-labelledby={heading}>
      <span className={css.icon}>
        <Icon size={20} aria-hidden />
      </span>
      <div className={css.body}>
        <div className={css.title}>
          <h3 id={heading}>{title}</h3>
          <span className={css.state}>{text(`overview.state.${state}`, values)}</span>
        </div>
        <p className={social.soft}>{text(`overview.about.${aboutOf(name, node.rows)}`, values)}</p>
        {address && (
          <div className={css.address}>
            <code dir="ltr" title={address}>
              {address}
            </code>
            <CopyButton content={address} what={text('overview.copy', { name: title })} />
          </div>
        )}
        {check.results}
      </div>
      {action && (mayChange || action === 'create-profile') && <div className={css.action}>{controls[action]}</div>}
    </li>
  )
}
