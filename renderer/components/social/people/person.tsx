import type { CSSProperties } from 'react'
import { people } from '../../../../node-core/contract/api/social/people.ts'
import type { Person } from '../../../../node-core/contract/social/person.ts'
import { useClient } from '../../../app/client-context.tsx'
import { shortHandle } from '../../format/short-handle.ts'
import { Row, RowLine, type RowProps } from '../../row.tsx'
import css from '../social.module.css'
import { useImage } from '../use-image.ts'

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

interface PersonRowProps extends Omit<RowProps, 'name'> {
  person: Person
  bio?: string | undefined
}

/** An avatar and name without a link, for a list of choices. */
export const PersonOption = ({ person, bio, ...row }: PersonRowProps) => (
  <Row icon={<Avatar person={person} size="small" />} name={person.name} {...row}>
    <RowLine>
      <bdi dir="ltr">{shortHandle(person.handle)}</bdi>
    </RowLine>
    {bio && <RowLine>{bio}</RowLine>}
  </Row>
)

/** An avatar and name that link to the profile, followed by badges or actions. */
export const PersonRow = ({ person, bio, children = null }: PersonRowProps) => (
  <PersonOption person={person} bio={bio} href={profilePath(person.id)} icon={<Avatar person={person} />} actions={children} />
)
