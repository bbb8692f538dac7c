import { Link } from 'wouter'
import { type Text, useText } from '../../app/language/language.tsx'
import { Notice } from '../../components/notice.tsx'
import type { ImportReport, ImportState } from '../../queries/library/imports.ts'
import css from './report.module.css'

/** A prose summary of an import. */
export function Summary({ report, state }: { report: ImportReport; state: ImportState }) {
  const text = useText()
  const gone = state === 'undone' || state === 'erased'
  const stopped = state === 'cancelled' || state === 'interrupted'
  return (
    <>
      {gone && <Notice>{text(`imports.summary.${state}`)}</Notice>}
      {stopped && <Notice kind="warning">{text(`imports.summary.${state}`)}</Notice>}
      <p className={css.summary} data-gone={gone || undefined}>
        {sentences(report, text).join(' ')}
      </p>
      {report.outdatedShares && (
        <Notice kind="warning">
          <p>{text('imports.summary.shares')}</p>
          <ul>
            {report.outdatedShares.map(({ id, title }) => (
              <li key={id}>
                <Link href={`/shares/${id}`}>
                  <bdi>{title ?? text('imports.untitled')}</bdi>
                </Link>
              </li>
            ))}
          </ul>
        </Notice>
      )}
    </>
  )
}

/** Independent sentences covering new, existing and missing items. */
function sentences({ conversations, messages, attachments, complete }: ImportReport, text: Text): string[] {
  const { imported, updated, unchanged, unreadableTotal, deleted = 0, restored = 0 } = conversations
  const nothing = !complete
    ? 'imports.summary.nothing-yet'
    : unreadableTotal > 0
      ? 'imports.summary.none-readable'
      : 'imports.summary.nothing'
  const all = [
    imported > restored && text('imports.summary.new', { conversations: imported - restored }),
    restored > 0 && text('library.deleted.restored', { count: restored }),
    updated > 0 && text('imports.summary.updated', { conversations: updated }),
    imported + updated + deleted === 0 && unchanged > 0 && text('imports.summary.nothing-new', { conversations: unchanged }),
    imported + updated + deleted > 0 && unchanged > 0 && text('imports.summary.unchanged', { conversations: unchanged }),
    messages.added > 0 && text('imports.summary.added', { messages: messages.added }),
    imported + updated + unchanged + deleted === 0 && text(nothing),
    // A stopped import cannot claim that everything was readable.
    (complete || unreadableTotal > 0) && text('imports.summary.unreadable', { conversations: unreadableTotal }),
    attachments.missing > 0 && text('imports.summary.missing', { files: attachments.missing }),
  ]
  return all.filter((sentence) => sentence !== false)
}
