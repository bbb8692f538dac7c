/** A session's summary, above its transcript. A file opens its diffs, a commit its place, and an error its fix. */
import { type ReactNode, useState } from 'react'
import { Link } from 'wouter'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { type Fix, type SessionSummary, sessions } from '../../../../node-core/contract/api/library/sessions.ts'
import type { ConversationId, UnitId } from '../../../../node-core/contract/ids.ts'
import { changesOf } from '../../../../node-core/text/tools/steps.ts'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { Change, Counts } from '../../../../node-core/view/tools/diff.ts'
import { useText } from '../../../app/language/language.tsx'
import { appKit } from '../../../components/content/kit.ts'
import { Modal } from '../../../components/overlays/modal.tsx'
import { Pending } from '../../../components/social/controls.tsx'
import { useRead } from '../../../queries/api.ts'
import { readerUrl } from '../use-reader-url.ts'
import { shortPath } from './short-path.ts'
import css from './summary-card.module.css'

type File = SessionSummary['files'][number]
const SHOWN = 3

export function SummaryCard({ conversation }: { conversation: ConversationId }) {
  const text = useText()
  const summary = useRead(sessions['conversations.summary'], { conversation }).data
  const [open, setOpen] = useState<File | Fix>()
  if (!summary) return null
  const { outcome, pullRequest, unfinished, failing, files, commits, fixes } = summary
  // A short exchange says it all itself.
  if (files.length + commits.length + fixes.length === 0 && !failing && (summary.turns < 2 || outcome.length === 0)) return null
  const to = (unit: UnitId): string => readerUrl(conversation, { unit })
  const names = files.map(({ name }) => name)
  const close = (): void => setOpen(undefined)
  const opener = (item: File | Fix, label: string, title: string): ReactNode => (
    <button type="button" dir="ltr" aria-haspopup="dialog" title={title} onClick={() => setOpen(item)}>
      <code>{label}</code>
    </button>
  )
  return (
    <section className={css.card} aria-label={text('content.summary')}>
      {outcome.map((line) => (
        <p key={line} className={css.outcome} dir="auto">
          {line}
        </p>
      ))}
      {(unfinished || failing || pullRequest) && (
        <p className={css.state}>
          {unfinished && <b>{text('team.session.unfinished')}</b>}
          {failing && (
            <Link href={to(failing.unit)}>
              <b>{text('team.session.failing')}</b> <code dir="ltr">{failing.command}</code>
            </Link>
          )}
          {pullRequest && (
            <a href={pullRequest} title={pullRequest} target="_blank" rel="noopener noreferrer">
              {text('team.session.pull-request', { number: pullRequest.split('/').at(-1) ?? '' })}
            </a>
          )}
        </p>
      )}
      <dl className={css.lists}>
        <Rows name={text('content.summary.files')} items={files.toSorted((a, b) => b.added + b.removed - a.added - a.removed)}>
          {(file) => (
            <>
              {opener(file, shortPath(file.name, names), file.name)}
              <Counts files={[file]} />
            </>
          )}
        </Rows>
        <Rows name={text('content.summary.commits')} items={commits}>
          {({ hash, subject, unit }) => (
            <Link href={to(unit)}>
              <code>{hash.slice(0, 7)}</code> <bdi>{subject}</bdi>
            </Link>
          )}
        </Rows>
        <Rows name={text('team.session.fixes')} items={fixes}>
          {(fix) => opener(fix, fix.error.split('\n', 1)[0]?.replace(/^\S*[\\/]/, '') ?? '', fix.error)}
        </Rows>
      </dl>
      {open && (
        <Modal title={'path' in open ? open.name : open.command} close={close}>
          <KitContext value={appKit}>
            <div className={css.details}>
              {/* The dialog focuses this link. Below long diffs, it would scroll the title out of view. */}
              <Link href={to('path' in open ? (open.edits[0] as UnitId) : open.fix)} onClick={close}>
                {text('team.session.go')}
              </Link>
              {'path' in open ? (
                open.edits.map((unit) => <Edit key={unit} unit={unit} files={[open]} />)
              ) : (
                <>
                  <pre dir="ltr">{open.error}</pre>
                  {open.explanation && <p dir="auto">{open.explanation}</p>}
                  {open.edits.length === 0 && <pre dir="ltr">{open.change}</pre>}
                  {open.edits.map((unit) => (
                    <Edit key={unit} unit={unit} files={files} />
                  ))}
                </>
              )}
            </div>
          </KitContext>
        </Modal>
      )}
    </section>
  )
}

function Rows<T>({ name, items, children }: { name: string; items: readonly T[]; children(item: T): ReactNode }) {
  const text = useText()
  const [isWhole, setWhole] = useState(false)
  if (items.length === 0) return null
  const shown = isWhole || items.length === SHOWN + 1 ? items : items.slice(0, SHOWN)
  return (
    <div>
      <dt>{name}</dt>
      {shown.map((item, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the rows have no state.
        <dd key={at}>{children(item)}</dd>
      ))}
      {shown.length < items.length && (
        <dd>
          <button type="button" onClick={() => setWhole(true)}>
            {text('team.session.more', { count: items.length - SHOWN })}
          </button>
        </dd>
      )}
    </div>
  )
}

/** One call's diffs of `files`, under their names in the project. */
function Edit({ unit, files }: { unit: UnitId; files: readonly File[] }) {
  const { data, error } = useRead(conversations['units.get'], { unit })
  if (!data) return <Pending error={error} />
  return changesOf(data).map((change) => {
    const file = files.find(({ path }) => path === change.path)
    return file && <Change key={file.path} change={{ ...change, path: file.name }} id={`${unit} ${file.path}`} />
  })
}
