/** One of the user's shares, or a share that asks for their consent, in the reader. */

import { type ReactNode, useEffect, useMemo } from 'react'
import { consents } from '../../../node-core/contract/api/social/consents.ts'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { filesOf, PostBody } from '../../components/social/posts/post-body.tsx'
import { type ShareProps, useShareFiles } from '../../components/social/sharing/share-files.ts'
import css from '../../components/social/social.module.css'
import { Back, SocialPage } from '../../components/social/social-page.tsx'
import { usePages, useRead, useSnapshot } from '../../queries/social.ts'
import { ConsentAnswers, ConsentTerms } from '../feed/consent.tsx'
import discussion from '../feed/discussion.module.css'
import { SharedReader } from '../reader/shared/shared-reader.tsx'

export default function ShareReader({ id, review }: Omit<ShareProps, 'post'>) {
  return review ? <Requested id={id} /> : <Own id={id} />
}

function Own({ id }: { id: string }) {
  const text = useText()
  const { data, error } = useRead(shares['shares.get'], { share: id })
  const post = useMemo(() => data?.content && { content: data.content, highlight: data.highlight }, [data])
  const parent = `/shares/${id}`
  if (!post) return <Page parent={parent}>{data ? <Gone /> : <Pending error={error} />}</Page>
  return <Content id={id} post={post} parent={parent} asker={text('reader.you')} />
}

function Requested({ id }: { id: string }) {
  const { items, error, more, loadingMore } = usePages(consents['consents.list'], {})
  const request = items?.find((one) => one.id === id)
  useEffect(() => {
    if (!request && !loadingMore && !error) more?.()
  })
  const enabled = request?.truncated === true
  const whole = useSnapshot(`review ${request?.terms}`, posts['posts.open'], { post: id, review: true }, { enabled })
  const post = useMemo(
    () => (whole.data ? { content: whole.data, highlight: request?.highlight } : request),
    [whole.data, request],
  )
  const parent = '/notifications'
  if (!request || !post) return <Page parent={parent}>{items && !more ? <Gone /> : <Pending error={error} />}</Page>
  const isExcerpt = enabled && !whole.data
  const missing = whole.error ? <ErrorNotice error={whole.error} again={() => void whole.refetch()} /> : <Loading />
  return (
    <Content
      key={request.terms}
      id={id}
      post={post}
      review
      parent={parent}
      asker={request.author.name}
      byline={<ConsentTerms request={request} />}
      // The answers wait for the whole text, so that nobody takes an excerpt for all that they agree to.
      footer={<div className={discussion.bar}>{isExcerpt ? missing : <ConsentAnswers request={request} />}</div>}
    />
  )
}

function Content(props: ShareProps & { parent: string; asker: string; byline?: ReactNode; footer?: ReactNode }) {
  const { id, post, parent, asker, byline, footer } = props
  const { content } = post
  const text = useText()
  const card = useMemo(() => cardOf(post), [post])
  const loadFile = useShareFiles(props)
  if (content.units.length === 0)
    return (
      <Page parent={parent}>
        {byline}
        <PostBody content={content} loadFile={loadFile} />
        {footer}
      </Page>
    )
  return (
    <SharedReader
      id={`${id}-review`}
      content={content}
      length={card.length}
      highlight={card.highlight}
      asker={asker}
      parent={parent}
      // All of it is under review, so it opens at the start.
      kept={{ index: -1, above: 0, total: 0 }}
      file={filesOf(content, loadFile)}
      byline={
        <div className={css.stack}>
          {byline}
          {content.warning && <p dir="auto">{text('social.warning', { warning: content.warning })}</p>}
        </div>
      }
      footer={footer}
    />
  )
}

const Gone = () => <Empty title={useText()('places.post.gone')}>{null}</Empty>

const Page = ({ parent, children }: { parent: string; children: ReactNode }) => (
  <SocialPage back={<Back to={parent} />}>
    <h1 className="visually-hidden">{useText()('social.post')}</h1>
    {children}
  </SocialPage>
)
