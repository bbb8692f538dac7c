import type { ComponentProps } from 'react'
import type { Circle } from '../../../node-core/contract/api/social/circles.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { Checkbox } from '../../components/forms/fields.tsx'
import css from '../../components/social/social.module.css'
import { useRead } from '../../queries/social.ts'

/** Says which earlier posts an invited person gets. If the circle hides them, the user can still give their own. */
export function EarlierPosts({ circle, ...props }: { circle: Circle } & Omit<ComponentProps<typeof Checkbox>, 'label'>) {
  const text = useText()
  const count = useRead(shares['shares.of-circle'], { circle: circle.id }, { watch: true }).data?.count ?? 0
  if (circle.history) return <p className={css.soft}>{text('circles.invite.history')}</p>
  return (
    <>
      {circle.memberCount > 1 && (
        <p className={css.soft}>
          {text(circle.can.includes('edit') ? 'circles.invite.no-history.editor' : 'circles.invite.no-history')}
        </p>
      )}
      {count > 0 && <Checkbox label={text('places.circle.earlier', { count })} {...props} />}
    </>
  )
}
