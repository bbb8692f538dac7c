import {
  Bell,
  BellOff,
  Download,
  Flag,
  Link2,
  ListPlus,
  Pin,
  PinOff,
  Share2,
  ShieldX,
  SquarePen,
  Trash2,
  Undo2,
  Volume2,
  VolumeX,
} from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { useLocation } from 'wouter'
import { type FeedItem, feed, MAX_PINS, type Reply } from '../../../../node-core/contract/api/social/feed.ts'
import { people } from '../../../../node-core/contract/api/social/people.ts'
import { postExports } from '../../../../node-core/contract/api/social/post-exports.ts'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { Output } from '../../../../node-core/contract/method.ts'
import { isFediverse } from '../../../../node-core/contract/social/actor-kind.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useCapability } from '../../../app/session/session-context.tsx'
import type { Call } from '../../../client.ts'
import { useJoinedCircles } from '../../../queries/circles.ts'
import { useMayRemove } from '../../../queries/moderation.ts'
import { useRead } from '../../../queries/social.ts'
import { useStatus } from '../../../queries/status.ts'
import { useWrite } from '../../../queries/write.ts'
import { copyText } from '../../copy-text.ts'
import { ErrorSubject, InputError } from '../../errors.ts'
import { fileName } from '../../format/file-name.ts'
import { ActionMenu } from '../../overlays/action-menu.tsx'
import { Confirm } from '../../overlays/confirm.tsx'
import type { Action as MenuItem } from '../../overlays/popup-menu.tsx'
import { useToast } from '../../overlays/toasts.tsx'
import { saveFile } from '../../save-file.ts'
import { revokeShares, useOpenLinksWarning } from '../sharing/revoking.ts'

const ShareDialog = lazy(() => import('../sharing/share-dialog.tsx'))
const ConfirmRevoking = lazy(async () => ({ default: (await import('../sharing/other-posts.tsx')).ConfirmRevoking }))
const AddPart = lazy(() => import('../updates/add-part.tsx'))
const ReportDialog = lazy(() => import('./report-dialog.tsx'))
const RemovePostDialog = lazy(() => import('../../../screens/circles/remove-post.tsx'))

interface Change {
  action(call: Call): Promise<unknown>
  words: string
}

/** The same menu on a card and in the reader. It reads its state only once it has the focus. */
export const PostMenu = ({ post }: { post: FeedItem }) => (
  <ErrorSubject value="post">
    <Menu post={post} />
  </ErrorSubject>
)

function Menu({ post }: { post: FeedItem }) {
  const { id, own, author, audience } = post
  const text = useText()
  const toast = useToast()
  const mayAct = useCapability('share')
  const [, navigate] = useLocation()
  const { pathname: path } = location
  const isOpen = path.startsWith('/post/')
  const [enabled, setEnabled] = useState(false)
  const [dialog, setDialog] = useState<'revoke' | 'remove' | 'report' | 'moderate'>()
  const [edited, setEdited] = useState<Output<(typeof shares)['shares.get']>>()
  const [repeated, setRepeated] = useState<typeof edited>()
  const [extended, setExtended] = useState<typeof edited>()
  const isMuted = useRead(feed['feed.thread'], { id, stored: true, limit: 1 }, { enabled }).data?.muted
  const person = useRead(people['people.get'], { person: author.id }, { enabled }).data
  const nodeAddress = useStatus().data?.address
  const mayPin = useJoinedCircles()?.find((circle) => circle.id === post.circle?.id)?.role === 'owner'
  const mayRemove = useMayRemove(post.circle?.id, author.id, enabled) && !own
  const leavePage = () => isOpen && location.pathname === path && navigate('/feed', { replace: true })
  const close = (): void => setDialog(undefined)
  const warnOfLinks = useOpenLinksWarning()
  const change = useWrite(async (call, { action }: Change) => await action(call), { confirm: (_, { words }) => words })
  const run = (action: Change['action'], words: string) => () => void (change.isPending || change.run({ action, words }))
  const edit = useWrite(shares['shares.get'], { reload: false, done: setEdited })
  const shareAgain = useWrite(shares['shares.get'], { reload: false, done: setRepeated })
  const addPart = useWrite(shares['shares.get'], { reload: false, done: setExtended })

  const copyLink = useWrite(
    async (call): Promise<string> => {
      // A circle's post may also have a secret link, which must not end up in a pull request.
      if (own && (audience === 'public' || audience === 'link')) {
        const share = await call(shares['shares.get'], { share: id })
        if (audience === 'link' && !share.reachable) throw new InputError(text('posts.link.none'))
        return share.url ?? share.link ?? `/post/${id}`
      }
      if (audience !== 'public') return `/post/${id}`
      const { url } = person ?? (await call(people['people.get'], { person: author.id }))
      return post.url ?? (url ? new URL(`/acu/${id}`, url).href : `/post/${id}`)
    },
    {
      reload: false,
      async done(link) {
        // The desktop window's own origin opens nowhere else.
        const here = location.protocol.startsWith('http') ? location.origin : nodeAddress
        const isLocal = link.startsWith('/')
        const isCopied = await copyText(isLocal ? `${here ?? 'vivim:/'}${link}` : link)
        toast({ words: text(!isCopied ? 'app.copy.refused' : isLocal ? 'team.link.copied' : 'posts.link.copied') })
      },
    },
  )
  const { download } = useClient()
  const saveMarkdown = useWrite(
    () =>
      saveFile(
        fileName(post.content.title || author.name, 'md', id),
        (signal) => download(postExports['export.post'], { post: id }, signal),
        new AbortController(),
      ),
    { reload: false },
  )
  const pin = (call: Call) =>
    call(feed[post.pinned ? 'feed.unpin' : 'feed.pin'], { id }).catch((error: unknown) => {
      throw isVivimError(error, 'too-large') ? new InputError(text('circles.pin.full', { count: MAX_PINS })) : error
    })
  const takeAway = useWrite(
    async (call, ids: string[]) =>
      own ? await revokeShares(call, ids) : await call(feed['feed.remove-copy'], { id }).then(() => []),
    {
      confirm: (hosts) => warnOfLinks(hosts) ?? (own ? text('posts.revoked') : text('received.removed', { removed: 1 })),
      // The change removes this menu, often before the answer arrives.
      answered: leavePage,
    },
  )
  function confirmTakeAway(ids: string[]): void {
    close()
    void takeAway.run(ids)
  }

  const { name } = author
  const isKept = !own && audience !== 'public' && !isFediverse(author.id)
  const maySave = own || (post.permissions.save && !post.limited)
  const groups: (MenuItem | false)[][] = [
    [
      { name: text('reader.link'), icon: Link2, act: () => void copyLink.run() },
      maySave && { name: text('reader.markdown'), icon: Download, act: () => void saveMarkdown.run() },
      mayAct &&
        own && {
          name: text('social.shares.edit'),
          icon: SquarePen,
          act: () => void edit.run({ share: id }),
        },
      mayAct && own && { name: text('updates.again'), icon: Share2, act: () => void shareAgain.run({ share: id }) },
      mayAct &&
        own &&
        Boolean(post.extent?.units) && { name: text('updates.part'), icon: ListPlus, act: () => void addPart.run({ share: id }) },
      mayAct &&
        mayPin && {
          name: text(post.pinned ? 'circles.unpin' : 'circles.pin'),
          icon: post.pinned ? PinOff : Pin,
          act: run(pin, text(post.pinned ? 'app.done' : 'circles.pinned')),
        },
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
      mayAct && mayRemove && { name: text('moderation.remove'), icon: ShieldX, danger: true, act: () => setDialog('moderate') },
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
        {repeated && (
          <ShareDialog initial={repeated.source} share={undefined} again={repeated} close={() => setRepeated(undefined)} />
        )}
        {extended && <AddPart share={extended} shared={extended.source.items ?? []} close={() => setExtended(undefined)} />}
        {dialog === 'report' && <ReportDialog who={author.id} post={post} close={close} />}
        {dialog === 'moderate' && post.circle && (
          <RemovePostDialog
            target={{ circle: post.circle, id, writer: author, kind: 'post' }}
            close={close}
            answered={leavePage}
          />
        )}
        {dialog === 'revoke' && <ConfirmRevoking id={id} confirm={confirmTakeAway} close={close} />}
        {dialog === 'remove' && (
          <Confirm
            title={text('received.remove')}
            action={text('social.remove')}
            danger
            confirm={() => confirmTakeAway([id])}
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
  const [dialog, setDialog] = useState<'report' | 'moderate'>()
  const [enabled, setEnabled] = useState(false)
  const { id, author: writer } = reply
  const mayRemove = useMayRemove(post.circle?.id, writer.id, enabled)
  if (reply.own || !mayAct) return null
  const close = (): void => setDialog(undefined)
  const actions: MenuItem[] = [{ name: text('social.report'), icon: Flag, danger: true, act: () => setDialog('report') }]
  if (mayRemove) actions.push({ name: text('moderation.remove'), icon: ShieldX, danger: true, act: () => setDialog('moderate') })
  return (
    <span onFocusCapture={() => setEnabled(true)}>
      <ActionMenu label={text('posts.reply.menu')} groups={[actions]} />
      <Suspense>
        {dialog === 'report' && <ReportDialog who={writer.id} post={post} reply={reply} close={close} />}
        {dialog === 'moderate' && post.circle && (
          <RemovePostDialog target={{ circle: post.circle, id, writer, kind: 'reply' }} close={close} />
        )}
      </Suspense>
    </span>
  )
}
