import { Bell, BellOff, Flag, Link2, Pin, PinOff, SquarePen, Trash2, Undo2, Volume2, VolumeX } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { useLocation } from 'wouter'
import { type FeedItem, feed, MAX_PINS, type Reply } from '../../../node-core/contract/api/social/feed.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { isFediverse } from '../../../node-core/contract/social/actor-kind.ts'
import { useText } from '../../app/language/language.tsx'
import { useIsAway } from '../../app/offline-context.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { useJoinedCircles } from '../../queries/circles.ts'
import { type Action, useAction, useRead } from '../../queries/social.ts'
import { useStatus } from '../../queries/status.ts'
import { copyText } from '../copy-text.ts'
import { errorText } from '../notice.tsx'
import { ActionMenu } from '../overlays/action-menu.tsx'
import { Confirm } from '../overlays/confirm.tsx'
import type { Action as MenuItem } from '../overlays/popup-menu.tsx'
import { useToast } from '../overlays/toasts.tsx'

const ShareDialog = lazy(() => import('./share-dialog.tsx'))
const ReportDialog = lazy(() => import('./report-dialog.tsx'))

/** The same menu on a card and in the reader. It reads its state only once it has the focus. */
export function PostMenu({ post }: { post: FeedItem }) {
  const { id, own, author, audience } = post
  const text = useText()
  const toast = useToast()
  const isAway = useIsAway()
  const mayAct = useCapability('share')
  const [path, navigate] = useLocation()
  const [enabled, setEnabled] = useState(false)
  const [dialog, setDialog] = useState<'revoke' | 'remove' | 'report'>()
  const [edited, setEdited] = useState<Output<(typeof shares)['shares.get']>>()
  const isMuted = useRead(feed['feed.thread'], { id, stored: true }, { enabled }).data?.muted
  const person = useRead(people['people.get'], { person: author.id }, { enabled }).data
  const nodeAddress = useStatus().data?.address
  const mayPin = useJoinedCircles()?.find((circle) => circle.id === post.circle?.id)?.role === 'owner'
  const { mutate } = useAction()
  const close = (): void => setDialog(undefined)
  const run = (action: Action, done?: string) => (): void =>
    mutate((call) => action(call).then(() => done && toast({ words: done })), {
      onError: (error) => toast({ words: isAway ? text('phone.needs-computer') : errorText(error, text, 'post') }),
    })

  const copyLink: Action = async (call) => {
    let open: string | null | undefined
    // A circle's post may also have a secret link, which must not end up in a pull request.
    if (own && (audience === 'public' || audience === 'link')) {
      const share = await call(shares['shares.get'], { share: id })
      open = share.url ?? share.link
    } else if (audience === 'public') {
      const { url } = person ?? (await call(people['people.get'], { person: author.id }))
      open = post.url ?? (url && new URL(`/acu/${id}`, url).href)
    }
    // The desktop window's own origin opens nowhere else.
    const here = location.protocol.startsWith('http') ? location.origin : nodeAddress
    const link = open ?? `/post/${id}`
    const isLocal = link.startsWith('/')
    const done = await copyText(isLocal ? `${here ?? 'vivim:/'}${link}` : link)
    toast({ words: text(!done ? 'app.copy.refused' : isLocal ? 'team.link.copied' : 'posts.link.copied') })
  }
  const pin: Action = async (call) => {
    try {
      await call(feed[post.pinned ? 'feed.unpin' : 'feed.pin'], { id })
      toast({ words: text(post.pinned ? 'app.done' : 'circles.pinned') })
    } catch (error) {
      if (!isVivimError(error, 'too-large')) throw error
      toast({ words: text('circles.pin.full', { count: MAX_PINS }) })
    }
  }
  const takeAway: Action = async (call) => {
    close()
    await (own ? call(shares['shares.revoke'], { share: id }) : call(feed['feed.remove-copy'], { id }))
    if (path.startsWith('/post/')) navigate('/feed', { replace: true })
  }

  const { name } = author
  const isKept = !own && audience !== 'public' && !isFediverse(author.id)
  const groups: (MenuItem | false)[][] = [
    [
      { name: text('reader.link'), icon: Link2, act: run(copyLink) },
      mayAct &&
        own && {
          name: text('social.shares.edit'),
          icon: SquarePen,
          act: run(async (call) => setEdited(await call(shares['shares.get'], { share: id }))),
        },
      mayAct &&
        mayPin && { name: text(post.pinned ? 'circles.unpin' : 'circles.pin'), icon: post.pinned ? PinOff : Pin, act: run(pin) },
    ],
    [
      mayAct && {
        name: text(isMuted ? 'social.thread.unmute' : 'social.thread.mute'),
        icon: isMuted ? Bell : BellOff,
        act: run(
          (call) => call(feed[isMuted ? 'feed.unmute' : 'feed.mute'], { id }),
          text(isMuted ? 'app.done' : 'posts.thread.muted'),
        ),
      },
      mayAct &&
        !own && {
          name: text(person?.muted ? 'posts.unmute' : 'posts.mute', { name }),
          icon: person?.muted ? Volume2 : VolumeX,
          act: run(
            (call) => call(people[person?.muted ? 'people.unmute' : 'people.mute'], { who: author.id }),
            text(person?.muted ? 'app.done' : 'posts.muted', { name }),
          ),
        },
    ],
    [
      mayAct && own && { name: text('social.shares.revoke'), icon: Undo2, danger: true, act: () => setDialog('revoke') },
      mayAct && isKept && { name: text('received.remove'), icon: Trash2, danger: true, act: () => setDialog('remove') },
      mayAct && !own && { name: text('social.report'), icon: Flag, danger: true, act: () => setDialog('report') },
    ],
  ]
  return (
    <span onFocusCapture={() => setEnabled(true)}>
      <ActionMenu
        label={text('posts.menu')}
        groups={groups.map((group) => group.filter((item) => item !== false)).filter(({ length }) => length > 0)}
      />
      <Suspense>
        {edited && <ShareDialog initial={edited.source} share={edited} close={() => setEdited(undefined)} />}
        {dialog === 'report' && <ReportDialog who={author.id} post={post} close={close} />}
        {dialog === 'revoke' && (
          <Confirm
            title={text('social.shares.revoke')}
            action={text('social.shares.revoke')}
            danger
            confirm={run(takeAway, text('posts.revoked'))}
            close={close}
          >
            <p>{text('social.share.revoking')}</p>
          </Confirm>
        )}
        {dialog === 'remove' && (
          <Confirm
            title={text('received.remove')}
            action={text('social.remove')}
            danger
            confirm={run(takeAway, text('received.removed', { removed: 1 }))}
            close={close}
          >
            <p>{text('received.warning')}</p>
          </Confirm>
        )}
      </Suspense>
    </span>
  )
}

export function ReplyMenu({ post, reply }: { post: FeedItem; reply: Reply }) {
  const text = useText()
  const mayAct = useCapability('share')
  const [isReporting, setReporting] = useState(false)
  if (reply.own || !mayAct) return null
  return (
    <>
      <ActionMenu
        label={text('posts.reply.menu')}
        groups={[[{ name: text('social.report'), icon: Flag, danger: true, act: () => setReporting(true) }]]}
      />
      <Suspense>
        {isReporting && <ReportDialog who={reply.author.id} post={post} reply={reply} close={() => setReporting(false)} />}
      </Suspense>
    </>
  )
}
