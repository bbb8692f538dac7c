import { CirclePause, Radio } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { useLocation } from 'wouter'
import { shareUpdates } from '../../../node-core/contract/api/social/share-updates.ts'
import { isReady, sendWaiting } from '../../components/social/updates/send-waiting.ts'
import { useRead } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'
import { useText } from '../language/language.tsx'
import css from './following-button.module.css'

const FollowingDialog = lazy(() => import('../../components/social/updates/following-dialog.tsx'))

/** Shows on every screen that a share is following its conversation, and whether an update waits. */
export default function FollowingButton() {
  const text = useText()
  const [path] = useLocation()
  const [openAt, setOpenAt] = useState<string>()
  // After a failure, the dialog shows what waits now.
  const { run, isPending } = useWrite(sendWaiting, { failed: () => setOpenAt(path) })
  const items = useRead(shareUpdates['shares.following'], {}).data?.items.filter(({ ended }) => ended !== 'quiet') ?? []
  if (openAt !== undefined && (openAt !== path || items.length === 0)) setOpenAt(undefined)
  if (items.length === 0) return null
  const active = items.filter(({ ended }) => !ended)
  const state = active.some(({ waiting }) => waiting) ? 'waiting' : active.length > 0 ? 'following' : 'stopped'
  const [ready, other] = active.filter(isReady)
  const Icon = state === 'following' ? Radio : CirclePause
  return (
    <>
      <button
        type="button"
        className={css.button}
        data-state={state}
        title={text(`updates.${state}`)}
        onClick={() => setOpenAt(path)}
      >
        <Icon size={16} aria-hidden />
        <span>{text(`updates.${state}`)}</span>
      </button>
      {ready && !other && (
        <button
          type="button"
          className={`${css.button} ${css.send}`}
          title={ready.title ?? undefined}
          aria-busy={isPending}
          onClick={() => isPending || run(ready)}
        >
          {text('updates.send', { count: ready.waiting?.messages ?? 0 })}
        </button>
      )}
      {openAt === path && (
        <Suspense>
          <FollowingDialog items={items} close={() => setOpenAt(undefined)} />
        </Suspense>
      )}
    </>
  )
}
