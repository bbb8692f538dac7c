/** The starred passages, or those with a tag. A selection of them can be shared as one post. */
import { Star, Tag } from 'lucide-react'
import { MAX_PARTS } from '../../../node-core/contract/api/social/shares.ts'
import { useEntryState } from '../../app/entry-state.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Button } from '../../components/button.tsx'
import { Empty } from '../../components/empty.tsx'
import { sourceName } from '../../components/format/source-name.ts'
import { Select } from '../../components/forms/fields.tsx'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { Row, RowSnippet } from '../../components/row.tsx'
import type { Part } from '../../components/social/parts/parts.ts'
import { PartCheckbox, type PartSelection, SelectionBar } from '../../components/social/parts/selection-bar.tsx'
import { useTitle } from '../../queries/library/first-words.ts'
import { type Passage, useCollectedPassages } from '../../queries/library/passages.ts'
import { useTagNames } from '../../queries/library/tags.ts'
import { readableSnippet } from '../search/readable-snippet.ts'
import { passageAddress, presetTag, useShownTag } from './passage-links.ts'
import css from './passages.module.css'

export default function Passages() {
  const text = useText()
  const tag = useShownTag()
  const [parts, change] = useEntryState<readonly Part[]>('parts', [])
  const tags = [...new Set([...(useTagNames().data ?? []), ...(tag ? [tag] : [])])]
  const { items, error, refetch, more, loadingMore } = useCollectedPassages(tag)
  const unselected = items?.filter(({ part }) => !parts.some(([first]) => first === part[0])) ?? []
  // The list has the latest first, and a post reads best in the order in which its parts were collected.
  const added = unselected
    .slice(0, Math.max(0, MAX_PARTS - parts.length))
    .map(({ part }) => part)
    .reverse()
  const title = tag ? text('library.passages.tagged', { tag }) : text('library.home.starred')
  return (
    <Page back={<BackLink to="/" name={text('app.library')} />}>
      <PageHead title={title} lead={text('library.passages.lead')} />
      {tags.length > 0 && (
        <Select
          label={text('library.passages.show')}
          value={tag}
          onChange={({ target }) => presetTag(target.value)}
          options={[
            ['', text('library.home.starred')],
            ...tags.map((name) => [name, text('library.passages.tagged', { tag: name })] as const),
          ]}
        />
      )}
      <ErrorNotice error={error} again={() => void refetch()} />
      {!items && !error && <Loading />}
      {items?.length === 0 && (
        <Empty icon={tag ? Tag : Star} title={text('library.passages.empty')}>
          {text('library.passages.empty.more')}
        </Empty>
      )}
      <div>
        {items && items.length > 0 && (
          <ul className={css.list} aria-label={title}>
            {items.map((passage) => (
              <PassageRow key={passage.part[0]} passage={passage} isStarred={!tag} selection={{ parts, change }} />
            ))}
          </ul>
        )}
        {more && (
          <Button className={css.more} disabled={loadingMore} onClick={more}>
            {text('reader.outline.more')}
          </Button>
        )}
        {(Boolean(items?.length) || parts.length > 0) && (
          <SelectionBar
            selection={{ parts, change }}
            selectAll={added.length > 0 ? () => change([...parts, ...added]) : undefined}
            title={tag || undefined}
          />
        )}
      </div>
    </Page>
  )
}

function PassageRow({ passage, isStarred, selection }: { passage: Passage; isStarred: boolean; selection: PartSelection }) {
  const text = useText()
  const { part, conversation, source } = passage
  const snippet = readableSnippet({ text: passage.text, marks: [] }, text('places.formula'))
  return (
    <li>
      <PartCheckbox part={part} selection={selection} name={snippet.text} />
      <Row
        large
        href={passageAddress(part[0] ?? conversation, isStarred)}
        name={useTitle(conversation, passage.title)}
        facts={[sourceName(source, text)]}
      >
        <RowSnippet {...snippet} />
      </Row>
    </li>
  )
}
