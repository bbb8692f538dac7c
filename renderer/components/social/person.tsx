import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { people } from '../../../node-core/contract/api/people.ts'
import type { Person } from '../../../node-core/contract/person.ts'
import { useClient } from '../../app/client-context.tsx'
import css from './social.module.css'
import { useImage } from './use-image.ts'

/** An avatar and name that link to the profile, followed by badges or actions. */
export function PersonRow({ person: { id, name, handle, avatar }, children }: { person: Person; children?: ReactNode }) {
  const { download } = useClient()
  const image = useImage(
    [id, avatar],
    avatar ? async () => (await download(people['people.avatar'], { person: id, version: avatar })).blob() : undefined,
  )
  return (
    <div className={css.row}>
      <Link href={`/people?${new URLSearchParams({ id })}`} className={css.person}>
        {image ? (
          <img className={css.avatar} src={image} alt="" />
        ) : (
          <span className={css.avatar} aria-hidden>
            {[...name][0]?.toUpperCase()}
          </span>
        )}
        <span className={css.names}>
          <b dir="auto">{name}</b>
          <span className={css.soft} dir="ltr">
            @{handle}
          </span>
        </span>
      </Link>
      {children}
    </div>
  )
}
