/** Asks before conversations are deleted. It lists their copies, and removes those that the user ticks. */

import { useState } from 'react'
import { useIntl } from 'react-intl'
import { conversations as library } from '../../../node-core/contract/api/library/conversations.ts'
import { deleting, type Remains } from '../../../node-core/contract/api/library/deleting.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { ignoreErrors } from '../../../node-core/contract/errors.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { shownTitle } from '../../../node-core/text/shown-title.ts'
import { useText } from '../../app/language/language.tsx'
import { useSnapshot } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'
import { Checkbox } from '../forms/fields.tsx'
import { ErrorNotice } from '../notice.tsx'
import ConfirmDialog from '../overlays/confirm-dialog.tsx'
import { AwaitedDeletions } from '../social/links/awaited-deletion.tsx'
import { revokeShares, useOpenLinksWarning } from '../social/sharing/revoking.ts'
import { audienceName } from '../social/updates/audience-name.ts'
import css from './deletion-dialog.module.css'
import { UpgradeCopy } from './upgrade-copy.tsx'

interface DeletionProps {
  readonly conversations: readonly { readonly id: ConversationId; readonly title?: string | null | undefined }[]
  /** For a document, which the usual words would call a conversation. */
  readonly words?: { readonly title: string; readonly text: string }
  readonly busy?: boolean
  readonly error?: unknown
  /** Deletes the conversations themselves. */
  readonly confirm: () => void
  readonly close: () => void
}

export default function DeletionDialog({ conversations, words, busy, error, confirm, close }: DeletionProps) {
  const text = useText()
  const intl = useIntl()
  const [ticked, setTicked] = useState<ReadonlySet<string>>(new Set())
  const tickedOf = <Id extends string>(items: readonly { id: Id }[] = []): Id[] =>
    items.flatMap(({ id }) => (ticked.has(id) ? id : []))
  const ids = conversations.map(({ id }) => id)
  const own = useSnapshot('deletion', deleting['conversations.remains'], { conversations: ids })
  const copies = tickedOf(own.data?.conversations)
  // A copy that is deleted too can have shares of its own.
  const all = useSnapshot(
    'deletion',
    deleting['conversations.remains'],
    { conversations: [...ids, ...copies] },
    { keepPrevious: true },
  )
  // The shares of one conversation usually have the same title, and differ in their audience or time.
  const live = useSnapshot(
    'audiences',
    shares['shares.of-conversations'],
    { conversations: [...ids, ...copies] },
    { keepPrevious: true, enabled: !!all.data?.shares.length },
  )
  const alike = Map.groupBy(live.data?.items ?? [], (share) => audienceName(share, text, intl))
  const when = (time: number): string => intl.formatDate(time, { dateStyle: 'medium', timeStyle: 'medium' })
  const audiences = new Map(
    [...alike].flatMap(([name, some]) =>
      some.map(({ id, created }) => [id, some.length > 1 ? `${name} · ${when(created)}` : name]),
    ),
  )

  const warnOfLinks = useOpenLinksWarning()
  const removing = useWrite(
    async (call) => {
      const hosts = await revokeShares(call, [...tickedOf(all.data?.drafts), ...tickedOf(all.data?.shares)])
      for (const conversation of copies)
        await call(library['conversations.delete'], { conversation }).catch(ignoreErrors('not-found'))
      return hosts
    },
    // The deletion that follows waits for the reloads.
    { reload: false, confirm: warnOfLinks, answered: () => confirm() },
  )
  const count = conversations.length
  const failure = error ?? removing.error ?? all.error
  const list = { ticked, setTicked }
  return (
    <ConfirmDialog
      title={words?.title ?? (count === 1 ? text('library.delete.title') : text('library.bulk.delete', { count }))}
      action={text('library.delete.action')}
      danger
      busy={busy || removing.isPending || all.isFetching}
      confirm={() => void removing.run()}
      close={close}
    >
      {count === 1 && conversations[0]?.title !== undefined && (
        <p dir="auto">
          <strong>{conversations[0]?.title || text('library.untitled')}</strong>
        </p>
      )}
      <p>{words?.text ?? text('library.delete.text')}</p>
      <Copies kind="conversations" items={own.data?.conversations} {...list} />
      <Copies kind="shares" items={all.data?.shares} details={audiences} {...list} />
      <Copies kind="drafts" items={all.data?.drafts} {...list} />
      <AwaitedDeletions conversations={[...ids, ...copies]} />
      {!!all.data?.messages && <p>{text('library.delete.messages', { count: all.data.messages })}</p>}
      <p>{text('library.delete.backups')}</p>
      <UpgradeCopy />
      <ErrorNotice error={failure} />
    </ConfirmDialog>
  )
}

interface CopiesProps {
  readonly kind: Exclude<keyof Remains, 'messages'>
  readonly items: readonly { id: string; title: string | null }[] | undefined
  /** By id: text that follows the title. */
  readonly details?: ReadonlyMap<string, string>
  readonly ticked: ReadonlySet<string>
  readonly setTicked: (ticked: ReadonlySet<string>) => void
}

function Copies({ kind, items = [], details, ticked, setTicked }: CopiesProps) {
  const text = useText()
  const box = (label: string, ids: readonly string[]) => (
    <Checkbox
      key={ids.join()}
      label={label}
      checked={ids.every((id) => ticked.has(id))}
      onChange={({ target }) =>
        setTicked(new Set(target.checked ? [...ticked, ...ids] : [...ticked].filter((id) => !ids.includes(id))))
      }
    />
  )
  if (items.length === 0) return null
  return (
    <fieldset className={css.copies}>
      <legend>{text(`library.delete.${kind}`)}</legend>
      <div>
        {items.length > 2 &&
          box(
            text('library.delete.all', { count: items.length }),
            items.map(({ id }) => id),
          )}
        {items.map(({ id, title }) =>
          box([shownTitle(title ?? '') || text('library.untitled'), details?.get(id)].filter(Boolean).join(' · '), [id]),
        )}
      </div>
    </fieldset>
  )
}
