import { useIntl } from 'react-intl'
import { deletedName } from '../../../node-core/contract/api/library/imports.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { DotSeparated } from '../../components/dotted.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Row } from '../../components/row.tsx'
import { type ImportRun, isInProgress, useImports } from '../../queries/library/imports.ts'
import { formatName } from './format-name.ts'
import css from './past-imports.module.css'

/** Finished imports, newest first, linked to their reports. */
export function PastImports() {
  const text = useText()
  const { runs, error, refetch, more, loadingMore } = useImports()
  if (error) return <ErrorNotice error={error} again={() => void refetch()} />
  const past = runs?.filter((run) => !isInProgress(run)) ?? []
  if (past.length === 0) return null
  return (
    <section className={css.past}>
      <h2>{text('imports.past')}</h2>
      <ul>
        {past.map((run) => (
          <PastImport key={run.id} run={run} />
        ))}
      </ul>
      {more && (
        <Button disabled={loadingMore} onClick={more}>
          {text('imports.more')}
        </Button>
      )}
    </section>
  )
}

function PastImport({
  run: { id, name, state, format, started, conversations, deleted = 0, watched, unreadable, error },
}: {
  run: ImportRun
}) {
  const text = useText()
  const intl = useIntl()
  const facts = [
    formatName(format, text),
    intl.formatDate(started, { dateStyle: 'medium' }),
    // Failed imports store nothing.
    state !== 'failed' && (conversations > 0 || deleted === 0) && text('imports.count', { conversations }),
    deleted > 0 && text('library.deleted.left-out', { count: deleted }),
    watched && text(format === 'capture' ? 'imports.automatic' : 'imports.watched'),
  ]
  return (
    <li>
      <Row
        large
        href={`/import/${id}`}
        name={name === deletedName ? text('library.deleted.name') : name}
        aside={
          (state !== 'done' || unreadable) && (
            <span className={css.state} data-state={state}>
              {text(
                state === 'failed' && error?.choices
                  ? 'imports.speakers.waiting'
                  : `imports.state.${state === 'done' ? 'partial' : state}`,
              )}
            </span>
          )
        }
      >
        <span className={css.facts}>
          <DotSeparated facts={facts} />
        </span>
      </Row>
    </li>
  )
}
