import type { ComponentProps } from 'react'
import type { Circle } from '../../../node-core/contract/api/social/circles.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { Checkbox } from '../../components/forms/fields.tsx'
import { useRead } from '../../queries/social.ts'

/** Asks whether an invited person may read the user's earlier posts, unless there are none or the circle shares its history. */
export function EarlierPosts({ circle, ...props }: { circle: Circle } & Omit<ComponentProps<typeof Checkbox>, 'label'>) {
  const text = useText()
  const count = useRead(shares['shares.of-circle'], { circle: circle.id }, { watch: true }).data?.count ?? 0
  return count > 0 && !circle.history && <Checkbox label={text('places.circle.earlier', { count })} {...props} />
}
