import type { Following } from '../../../../node-core/contract/api/social/share-updates.ts'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { Modal } from '../../overlays/modal.tsx'
import { Pending } from '../controls.tsx'
import css from '../social.module.css'
import { KeepUp } from './share-progress.tsx'

export default function FollowingDialog({ items, close }: { items: Following[]; close(): void }) {
  return (
    <Modal title={useText()('updates.followed')} close={close}>
      {items.map((one) => (
        <Followed key={one.id} {...one} />
      ))}
    </Modal>
  )
}

function Followed({ id, title }: Following) {
  const text = useText()
  const { data, error } = useRead(shares['shares.get'], { share: id })
  return (
    <div className={css.card}>
      <b dir="auto">{title ?? text('social.post')}</b>
      {data ? <KeepUp share={data} /> : <Pending error={error} />}
    </div>
  )
}
