import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Row } from '../../components/row.tsx'
import { useImportedConversations } from '../../queries/library/imports.ts'
import { presetLibrary } from '../library/library-state.ts'
import css from './report.module.css'

/** Conversations that an import added or changed. */
export function ImportedConversations({ import: id }: { import: ImportId }) {
  const text = useText()
  const intl = useIntl()
  const { items, more, loadingMore } = useImportedConversations(id)
  const dateOf = (time: number | null) => time !== null && intl.formatDate(time, { dateStyle: 'medium' })
  if (!items || items.length === 0) return null
  return (
    <section className={css.section}>
      <h2>{text('imports.brought')}</h2>
      <Link href="/" onClick={() => presetLibrary({ import: id, archived: 'both' })}>
        {text('imports.brought.library')}
      </Link>
      <ul className={css.brought}>
        {items.map(({ id: conversation, title, updated, lastMessage = updated, created, messages }) => (
          <li key={conversation}>
            <Row
              href={`/c/${conversation}`}
              name={title ?? text('imports.untitled')}
              facts={[dateOf(lastMessage ?? created), text('imports.messages', { count: messages })]}
            />
          </li>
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
