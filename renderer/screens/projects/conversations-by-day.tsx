import { ListChecks } from 'lucide-react'
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { lastMessageOf } from '../../../node-core/contract/library/last-message.ts'
import { shownTitle } from '../../../node-core/text/shown-title.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { Button } from '../../components/button.tsx'
import { DotSeparated } from '../../components/dotted.tsx'
import { Empty } from '../../components/empty.tsx'
import { conversationLength } from '../../components/format/conversation-length.ts'
import { sourceName } from '../../components/format/source-name.ts'
import { OutcomeLine } from '../../components/outcome-line.tsx'
import { Row } from '../../components/row.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { usePages } from '../../queries/api.ts'
import type { Chosen } from '../library/bulk-bar.tsx'
import css from './project.module.css'

const BulkBar = lazyComponent(() => import('../library/bulk-bar.tsx')).Part

export const useConversationsOf = (project: string) =>
  usePages(conversations['conversations.list'], { project: [project], limit: 40 })

export function ConversationsByDay({ project }: { project: string }) {
  const text = useText()
  const intl = useIntl()
  const { items, error, more } = useConversationsOf(project)
  // Undefined while nothing is being selected.
  const [chosen, setChosen] = useState<readonly Chosen[]>()
  const ticked = new Set(chosen?.map(({ id }) => id))
  if (!items) return <Pending error={error} />
  if (items.length === 0) return <Empty title={text('team.project.empty')}>{text('team.project.empty.text')}</Empty>
  const dated = items.map((item) => ({ ...item, time: lastMessageOf(item) }))
  const days = Map.groupBy(dated, ({ time }) =>
    time === null ? text('team.project.undated') : intl.formatDate(time, { dateStyle: 'full' }),
  )
  return (
    <>
      <div className={css.tools}>
        <Button kind="quiet" aria-pressed={chosen !== undefined} onClick={() => setChosen(chosen ? undefined : [])}>
          <ListChecks size={16} aria-hidden />
          {text('library.bulk.select')}
        </Button>
      </div>
      {[...days].map(([day, ofDay]) => (
        <section key={day}>
          <h2 className={css.heading}>{day}</h2>
          <ul className={css.list}>
            {ofDay.map(({ id, title, source, time, ...counts }) => (
              <li key={id} data-selecting={chosen !== undefined || undefined}>
                {chosen && (
                  <label>
                    <input
                      type="checkbox"
                      aria-label={text('library.passages.select', { name: shownTitle(title ?? text('team.untitled')) })}
                      checked={ticked.has(id)}
                      onChange={({ target }) =>
                        setChosen(target.checked ? [...chosen, { id, title, ...counts }] : chosen.filter((one) => one.id !== id))
                      }
                    />
                  </label>
                )}
                <Row
                  large
                  href={`/c/${id}`}
                  name={shownTitle(title ?? text('team.untitled'))}
                  aside={time !== null && intl.formatTime(time, { timeStyle: 'short' })}
                  data-conversation={id}
                >
                  <OutcomeLine conversation={id} source={source} />
                  <small className={css.source}>
                    <DotSeparated facts={[sourceName(source, text), conversationLength({ source, ...counts }, text)]} />
                  </small>
                </Row>
              </li>
            ))}
          </ul>
        </section>
      ))}
      {more && <Button onClick={more}>{text('social.more')}</Button>}
      {chosen && (
        <BulkBar isWide selected={chosen} change={setChosen} all={{ project: [project] }} done={() => setChosen(undefined)} />
      )}
    </>
  )
}
