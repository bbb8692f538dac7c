import { useState } from 'react'
import { useIntl } from 'react-intl'
import { feed, type ReceivedPosts } from '../../../../node-core/contract/api/social/feed.ts'
import { DAY } from '../../../../node-core/contract/durations.ts'
import { useClock } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useCapability } from '../../../app/session/session-context.tsx'
import { Button } from '../../../components/button.tsx'
import { formatBytes } from '../../../components/format/bytes.ts'
import { Select } from '../../../components/forms/fields.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { HelpText, PageSection } from '../../../components/parts.tsx'
import social from '../../../components/social/social.module.css'
import { useRead } from '../../../queries/social.ts'
import css from './received-posts.module.css'

/** In days. 0 stands for all posts. */
const AGES = [365, 90, 30, 0]

export function ReceivedPostsPart() {
  const text = useText()
  const { data } = useRead(feed['feed.storage'], {}, { enabled: useCapability('admin') })
  if (!data?.items.length) return null
  return (
    <PageSection title={text('received.title')}>
      <HelpText>{text('received.limits')}</HelpText>
      {data.items.map((item) => (
        <CircleSpace key={item.circle?.id ?? ''} {...item} />
      ))}
    </PageSection>
  )
}

function CircleSpace({ circle, posts, bytes }: ReceivedPosts) {
  const text = useText()
  const intl = useIntl()
  const now = useClock()
  const [age, setAge] = useState<number>()
  const name = circle?.name ?? text('received.direct')
  const title = text('received.remove.from', { name })
  return (
    <div className={css.circle}>
      <span>
        <bdi>{name}</bdi>
        <span className={social.soft}>{text('received.size', { posts, size: formatBytes(bytes, intl) })}</span>
      </span>
      <Button aria-label={`${text('social.remove')}: ${name}`} onClick={() => setAge(AGES[0])}>
        {text('social.remove')} …
      </Button>
      {age !== undefined && (
        <FormDialog
          role="alertdialog"
          kind="danger"
          title={title}
          submit={text('social.remove')}
          action={(call) =>
            call(feed['feed.remove-copies'], { circle: circle?.id ?? null, before: age ? now() - age * DAY : undefined })
          }
          confirm={(removed) => text('received.removed', removed)}
          close={() => setAge(undefined)}
        >
          <Select
            label={text('received.which')}
            value={age}
            onChange={(event) => setAge(Number(event.target.value))}
            options={AGES.map((days) => [String(days), days ? text('received.older', { days }) : text('received.all')])}
          />
          <p>{text('received.warning')}</p>
        </FormDialog>
      )}
    </div>
  )
}
