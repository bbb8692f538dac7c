/** What a project's sessions changed, and the tokens that they used. */
import { type ReactNode, useEffect } from 'react'
import { useIntl } from 'react-intl'
import { sessions } from '../../../node-core/contract/api/library/sessions.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { Counts } from '../../../node-core/view/tools/diff.ts'
import { useText } from '../../app/language/language.tsx'
import { Empty } from '../../components/empty.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Row, RowLine } from '../../components/row.tsx'
import { Pending } from '../../components/social/controls.tsx'
import social from '../../components/social/social.module.css'
import { TokenTable } from '../../components/token-table.tsx'
import { useRead } from '../../queries/api.ts'
import { readerUrl } from '../reader/use-reader-url.ts'
import css from './project.module.css'

type ProjectWork = Output<(typeof sessions)['projects.work']>

export default function Work({ project, view }: { project: string; view: 'changes' | 'tokens' }) {
  const text = useText()
  const { data, error, dataUpdatedAt, refetch } = useRead(sessions['projects.work'], { project }, { fresh: true })
  const pending = data?.pending ?? 0
  // Each answer covers more sessions.
  useEffect(() => {
    if (pending > 0 && dataUpdatedAt) void refetch()
  }, [pending, dataUpdatedAt, refetch])
  if (!data) return <Pending error={error} />
  const isEmpty = view === 'tokens' ? data.tokens.length === 0 : data.files.length + data.commits.length === 0
  return (
    <>
      {error && <ErrorNotice error={error} again={() => void refetch()} />}
      {pending > 0 && <p className={social.soft}>{text('team.work.pending', { count: pending })}</p>}
      {isEmpty ? (
        pending === 0 && <Empty title={text(`team.work.no-${view}`)}>{text(`team.work.no-${view}.text`)}</Empty>
      ) : view === 'tokens' ? (
        <TokenTable tokens={data.tokens} />
      ) : (
        <Changes {...data} />
      )}
    </>
  )
}

function Changes({ files, commits }: ProjectWork) {
  const text = useText()
  return (
    <>
      {files.length > 0 && (
        <section>
          <h2 className={css.heading}>{text('team.work.files')}</h2>
          {files.map((file) => (
            <div key={file.path} className={css.file}>
              <Disclosure
                title={
                  <>
                    <code dir="ltr">{file.path}</code>
                    <small>{text('team.work.sessions', { count: file.sessions })}</small>
                    <Counts files={[file]} />
                  </>
                }
              >
                <ul className={css.list}>
                  {file.latest.map((place) => (
                    <Place key={place.conversation} place={place} />
                  ))}
                </ul>
              </Disclosure>
            </div>
          ))}
        </section>
      )}
      {commits.length > 0 && (
        <section>
          <h2 className={css.heading}>{text('team.work.commits')}</h2>
          <ul className={css.list}>
            {commits.map((commit) => (
              <Place key={commit.hash || commit.unit + commit.subject} place={commit}>
                <code>{commit.hash.slice(0, 7)}</code> {commit.subject}
              </Place>
            ))}
          </ul>
        </section>
      )}
    </>
  )
}

/** Leads to the tool call in its session. */
function Place({ place, children }: { place: ProjectWork['files'][number]['latest'][number]; children?: ReactNode }) {
  const text = useText()
  const intl = useIntl()
  const { conversation, unit, time } = place
  const title = place.title ?? text('team.untitled')
  return (
    <li>
      <Row
        href={readerUrl(conversation, { unit })}
        name={children ?? title}
        aside={time !== null && intl.formatDate(time, { dateStyle: 'medium' })}
      >
        {children && <RowLine>{title}</RowLine>}
      </Row>
    </li>
  )
}
