/** A project's circle, its posts about the project, and the switch for assistants. */
import { useEffect } from 'react'
import { Link } from 'wouter'
import { type Project, projects } from '../../../node-core/contract/api/library/projects.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { team } from '../../../node-core/contract/api/social/team.ts'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import { Select } from '../../components/forms/fields.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { PagedList, Pending } from '../../components/social/controls.tsx'
import { PostCard } from '../../components/social/posts/post-card.tsx'
import social from '../../components/social/social.module.css'
import { usePages, useRead } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'

export default function Team({ project }: { project: Project }) {
  const text = useText()
  const { id, rule, circle, assistantsSearchCircle = false, offersSummary = false, repositories } = project
  const { data, error } = useRead(circles['circles.list'], { limit: 200 })
  const update = useWrite(projects['projects.update'])
  if (!data) return <Pending error={error} />
  const joined = data.items.filter(({ state }) => state === 'active')
  const linked = joined.find((one) => one.id === circle)
  if (joined.length === 0) {
    const toCircles = (
      <Link href="/circles" className={social.action}>
        {text('social.nav.circles')}
      </Link>
    )
    return (
      <Empty title={text('team.circle.no-circles')} actions={toCircles}>
        {text('team.circle.no-circles.text')}
      </Empty>
    )
  }
  const hasRemote = repositories.some(({ remote }) => remote)
  // A project that offers its sessions needs a circle.
  const none = rule === 'offer' && linked ? [] : [['', text('team.circle.none')] as const]
  const chosen = update.pending ? update.pending.circle : linked?.id
  return (
    <>
      <Select
        label={text('team.circle')}
        value={chosen ?? ''}
        options={[...none, ...joined.map((one) => [one.id, one.name] as const)]}
        onChange={({ target }) => update.run({ project: id, circle: target.value || null })}
      />
      {!linked && <p className={social.soft}>{text('team.circle.why')}</p>}
      {linked && rule !== 'private' && (
        <Switch
          label={text('team.assistants')}
          more={text('team.assistants.more')}
          checked={assistantsSearchCircle}
          save={(call, on) => call(projects['projects.update'], { project: id, assistantsSearchCircle: on })}
        />
      )}
      {linked && rule === 'offer' && (
        <Switch
          label={text('team.summary')}
          more={text('team.summary.more')}
          checked={offersSummary}
          save={(call, on) => call(projects['projects.update'], { project: id, offersSummary: on })}
        />
      )}
      <ErrorNotice error={update.error} />
      {linked &&
        (hasRemote ? <Posts project={id} /> : <Empty title={text('team.posts.none')}>{text('team.posts.no-remote')}</Empty>)}
    </>
  )
}

function Posts({ project }: { project: string }) {
  const text = useText()
  const pages = usePages(team['feed.of-project'], { project })
  const { run: markSeen } = useWrite(team['feed.mark-project-seen'], { background: true })
  const shown = pages.items?.length
  const newest = pages.items?.[0]?.id
  useEffect(() => {
    if (shown && newest) void markSeen({ project })
  }, [shown, newest, project, markSeen])
  return (
    <PagedList pages={pages} empty={<Empty title={text('team.posts.none')}>{text('team.posts.none.text')}</Empty>}>
      {(post) => <PostCard key={post.id} post={post} />}
    </PagedList>
  )
}
