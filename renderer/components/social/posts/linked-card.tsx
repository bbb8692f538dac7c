import { Link } from 'wouter'
import { type CardProps, CardView } from '../../../../node-core/view/card.ts'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { appKit } from '../../content/kit.ts'

/** A card that opens its conversation at the address `to`. */
export const LinkedCard = ({ to, ...props }: Pick<CardProps, 'card' | 'hashtags' | 'media' | 'children'> & { to: string }) => (
  <KitContext value={appKit}>
    <CardView {...props} link={(label) => <Link href={to}>{label}</Link>} />
  </KitContext>
)
