/** This node between its other devices and its friends. The entries are lists, which say in words what the lines show. */
import { Clock, Globe, Laptop, type LucideIcon, Plus, Server, Smartphone } from 'lucide-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { type Link as Line, type Links, overview } from '../../../../node-core/contract/api/overview.ts'
import type { Text } from '../../../app/language/language.tsx'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { Pending } from '../../../components/social/controls.tsx'
import { Monogram, profilePath } from '../../../components/social/people/person.tsx'
import { useRead } from '../../../queries/api.ts'
import css from './picture.module.css'

interface Entry extends Line {
  readonly id: string
  readonly href: string
  readonly icon: ReactNode
  readonly caption: string
}

const deviceIcons: Readonly<Record<Links['devices'][number]['kind'], LucideIcon>> = {
  desktop: Laptop,
  server: Server,
  phone: Smartphone,
  browser: Globe,
}

const Tile = ({ icon: Icon }: { icon: LucideIcon }) => (
  <span className={css.tile}>
    <Icon size={16} aria-hidden />
  </span>
)

function captionOf({ connected, path }: Line, text: Text): string {
  if (connected && path && path !== 'mail') return text(`overview.line.connected.${path}`)
  return text(`overview.line.${path ?? 'none'}`)
}

/** `home` names the computer that sends for the account, if that is another one. */
export function Picture({ home }: { home: string | null }) {
  const text = usePlaceText()
  const { data: links, error } = useRead(overview['overview.links'], {}, { watch: true })
  if (!links)
    return (
      <div className={css.picture}>
        <Pending error={error} />
      </div>
    )
  const devices = links.devices.map((device) => ({
    ...device,
    href: '/settings/devices',
    icon: <Tile icon={deviceIcons[device.kind]} />,
    // Only requests show that a phone or a browser is there, and it makes none while its user reads.
    caption:
      device.path || device.kind === 'desktop' || device.kind === 'server' ? captionOf(device, text) : text('overview.line.idle'),
  }))
  // Show monograms, because a friend's picture would have to be fetched from their node.
  const friends = links.friends.map((friend) => ({
    ...friend,
    href: profilePath(friend.id),
    icon: <Monogram id={friend.id} name={friend.name} size="small" />,
    caption: captionOf(friend, text),
    // While another computer sends for the account, the paths that this computer recorded are out of date.
    ...(home !== null && !friend.connected && { path: null, caption: text('overview.line.home', { name: home }) }),
  }))
  const Hub = home === null ? Server : Laptop
  return (
    <figure className={css.picture} aria-label={text('overview.picture')}>
      <div className={css.hub}>
        <span>
          <Hub size={24} aria-hidden />
        </span>
        <b>{text(home === null ? 'overview.title' : 'overview.picture.here')}</b>
      </div>
      <Side side="devices" entries={devices} more={links.more.devices} href="/settings/devices" add={text('devices.add')} />
      <Side side="friends" entries={friends} more={links.more.friends} href="/people" add={text('friends.add')} />
    </figure>
  )
}

interface SideProps {
  side: 'devices' | 'friends'
  entries: readonly Entry[]
  more: number
  /** The page on which the user can see all entries and add another. */
  href: string
  add: string
}

function Side({ side, entries, more, href, add }: SideProps) {
  const text = usePlaceText()
  const last = entries.length === 0 ? add : more > 0 && text('overview.picture.more', { count: more })
  // All rows are equally high, so each takes one unit of the drawing.
  const height = entries.length + (last ? 1 : 0)
  return (
    <div className={css.side} data-side={side}>
      <div className={css.lines}>
        <svg viewBox={`0 0 2 ${height}`} preserveAspectRatio="none" aria-hidden>
          {entries.map(
            ({ id, path, connected }, at) =>
              path && (
                <path
                  key={id}
                  d={`M0 ${height / 2} C1 ${height / 2} 1 ${at + 0.5} 2 ${at + 0.5}`}
                  data-path={path}
                  data-connected={connected || undefined}
                />
              ),
          )}
        </svg>
      </div>
      <ul aria-label={text(`overview.picture.${side}`)}>
        {entries.map(({ id, href, icon, name, caption, waiting, path, connected }) => (
          <li key={id} data-path={path ?? undefined} data-connected={connected || undefined}>
            <Link href={href} className={css.entry}>
              {icon}
              <span>
                <bdi>{name}</bdi> <small>{caption}</small>{' '}
                {waiting && (
                  <small className={css.waiting}>
                    <Clock size={12} aria-hidden />
                    {text(`overview.waiting.${waiting}`)}
                  </small>
                )}
              </span>
            </Link>
          </li>
        ))}
        {last && (
          <li>
            <Link href={href} className={css.entry} data-add>
              <Tile icon={Plus} />
              <span>{last}</span>
            </Link>
          </li>
        )}
      </ul>
    </div>
  )
}
