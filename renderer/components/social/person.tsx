import type { CSSProperties, ReactNode } from 'react'
import { Link } from 'wouter'
import { people } from '../../../node-core/contract/api/social/people.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useClient } from '../../app/client-context.tsx'
import { shortHandle } from '../format/short-handle.ts'
import css from './social.module.css'
import { useImage } from './use-image.ts'

type Size = 'icon' | 'small' | 'large'

export const profilePath = (id: string): string => `/people?${new URLSearchParams({ id })}`

/** An initial on a colour that stays the same for `id`. Circles have a square one. */
export function Monogram({ id, name, size, square }: { id: string; name: string; size?: Size | undefined; square?: boolean }) {
  const hue = [...id].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) % 360, 0)
  return (
    <span className={css.avatar} data-size={size} data-square={square} style={{ '--hue': hue } as CSSProperties} aria-hidden>
      {[...name][0]?.toUpperCase()}
    </span>
  )
}

export function Avatar({ person: { id, name, avatar }, size }: { person: Person; size?: Size }) {
  const { download } = useClient()
  const image = useImage(
    [id, avatar],
    avatar ? async () => (await download(people['people.avatar'], { person: id, version: avatar })).blob() : undefined,
  )
  return image ? <img className={css.avatar} data-size={size} src={image} alt="" /> : <Monogram id={id} name={name} size={size} />
}

export const PersonNames = ({ person: { name, handle }, bio }: { person: Person; bio?: string | undefined }) => (
  <span className={css.names}>
    <b dir="auto">{name}</b>
    <span className={css.soft} dir="ltr">
      {shortHandle(handle)}
    </span>
    {bio && (
      <span className={css.bio} dir="auto">
        {bio}
      </span>
    )}
  </span>
)

/** An avatar and name that link to the profile, followed by badges or actions. */
export const PersonRow = ({ person, bio, children }: { person: Person; bio?: string; children?: ReactNode }) => (
  <div className={css.row}>
    <Link href={profilePath(person.id)} className={css.person}>
      <Avatar person={person} />
      <PersonNames person={person} bio={bio} />
    </Link>
    {children}
  </div>
)
