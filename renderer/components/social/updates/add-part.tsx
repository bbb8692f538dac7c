/** Picks a starred passage or a search result, and previews it as a further part of a post. */
import { useState } from 'react'
import { stars } from '../../../../node-core/contract/api/library/bookmarks.ts'
import { search } from '../../../../node-core/contract/api/library/search.ts'
import { type PartHeading, type Share, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { plainLine } from '../../../../node-core/text/strip-markdown.ts'
import { useText } from '../../../app/language/language.tsx'
import { useSnapshot } from '../../../queries/social.ts'
import { Button } from '../../button.tsx'
import { Field } from '../../forms/fields.tsx'
import { useReturnFocus } from '../../hooks/use-return-focus.ts'
import { useThrottled } from '../../hooks/use-throttled.ts'
import { Modal } from '../../overlays/modal.tsx'
import { Pending } from '../controls.tsx'
import list from '../sharing/share.module.css'
import css from '../social.module.css'
import UpdateDialog from './update-dialog.tsx'
import own from './updates.module.css'

type Items = PartHeading['items']
const MAX_LISTED = 20

interface Props {
  share: Share
  /** The ids of the items that the post already has. */
  shared: readonly string[]
  close(): void
}

export default function AddPart({ share, shared, close }: Props) {
  const text = useText()
  const [items, setItems] = useState<Items>()
  const described = useSnapshot(
    'part',
    shares['shares.describe-parts'],
    { items: items?.slice(0, 1) ?? [] },
    { enabled: !!items },
  )
  // The picker and the preview are two dialogs, and only this component outlives both.
  useReturnFocus()
  if (items && !described.isPending) {
    const { heading = '', from } = described.data?.items[0] ?? {}
    return <UpdateDialog share={share} part={{ items, text: heading, from }} close={close} sent={close} />
  }
  return (
    <Modal title={text('updates.part')} close={close}>
      <Picker shared={shared} pick={setItems} />
    </Modal>
  )
}

function Picker({ shared, pick }: Pick<Props, 'shared'> & { pick(items: Items): void }) {
  const text = useText()
  const [query, setQuery] = useState('')
  const q = useThrottled(query.trim(), 300)
  // The post's own parts are often starred, and are not listed.
  const starred = useSnapshot('part stars', stars['stars.list'], { limit: 200 })
  const found = useSnapshot('part search', search['search.find'], { q, limit: MAX_LISTED, private: false }, { enabled: q !== '' })
  const offered = q
    ? found.data?.items.flatMap(({ conversation, kind, message, snippet }) =>
        conversation && kind !== 'note'
          ? {
              items: [message ?? conversation.id],
              title: conversation.title,
              start: message ? snippet.text : text('updates.part.whole'),
            }
          : [],
      )
    : starred.data?.items.map(({ target, rest, title, text: start }) => ({ items: [target, ...rest], title, start }))
  const isShared = (item = ''): boolean => shared.some((id) => item === id || item.startsWith(`${id}-`))
  const choices = offered?.filter(({ items }) => !isShared(items[0])).slice(0, MAX_LISTED)
  return (
    <>
      <Field
        label={text('updates.part.search')}
        type="search"
        limit={1000}
        value={query}
        onChange={({ target }) => setQuery(target.value)}
      />
      {!choices && <Pending error={(q ? found : starred).error} />}
      {choices?.length === 0 && <p className={css.soft}>{text(q ? 'chat.share.none' : 'updates.part.none')}</p>}
      {!q && Boolean(choices?.length) && <p className={css.soft}>{text('updates.part.starred')}</p>}
      <div className={list.choices}>
        {[...new Map(choices?.map((one) => [one.items[0], one]))].map(([id, { items, title, start }]) => (
          <Button key={id} kind="quiet" onClick={() => pick(items)}>
            <span className={own.choice}>
              <bdi>{title || text('library.untitled')}</bdi>
              <bdi className={css.soft}>{plainLine(start, 120)}</bdi>
            </span>
          </Button>
        ))}
      </div>
    </>
  )
}
