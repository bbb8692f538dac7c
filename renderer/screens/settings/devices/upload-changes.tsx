/** Lists what a token has changed since a day, and deletes the conversations that the user ticks. */
import { useState } from 'react'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { type UploadChange, uploads } from '../../../../node-core/contract/api/library/uploads.ts'
import { DAY } from '../../../../node-core/contract/durations.ts'
import { ignoreErrors } from '../../../../node-core/contract/errors.ts'
import { useClock } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import DeletionDialog from '../../../components/deleting/deletion-dialog.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { Checkbox, Field } from '../../../components/forms/fields.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { Entries, Entry, EntryFact, HelpText } from '../../../components/parts.tsx'
import { Pending } from '../../../components/social/controls.tsx'
import { usePages } from '../../../queries/api.ts'
import { useWrite } from '../../../queries/write.ts'

export default function UploadChanges({ token, name, close }: { token: string; name: string; close(): void }) {
  const text = useText()
  const now = useClock()
  const [day, setDay] = useState(() => new Date(now() - 7 * DAY).toLocaleDateString('sv'))
  const [ticked, setTicked] = useState<ReadonlySet<string>>(new Set())
  const [asking, setAsking] = useState<readonly UploadChange[]>()
  const since = Math.max(new Date(`${day}T00:00`).getTime() || 0, 0)
  const { items, error, more } = usePages(uploads['uploads.changes'], { token, since, limit: 200 })
  const chosen = items?.filter(({ id }) => ticked.has(id)) ?? []
  const remove = useWrite(
    async (call, some: readonly UploadChange[]) => {
      for (const { id } of some)
        await call(conversations['conversations.delete'], { conversation: id }).catch(ignoreErrors('not-found'))
    },
    { done: () => setAsking(undefined) },
  )
  const box = (label: string, some: readonly UploadChange[]) => (
    <Checkbox
      label={label}
      checked={some.every(({ id }) => ticked.has(id))}
      onChange={({ target }) => {
        const ids = new Set(some.map(({ id }) => id))
        setTicked(target.checked ? ticked.union(ids) : ticked.difference(ids))
      }}
    />
  )
  if (asking)
    return (
      <DeletionDialog
        conversations={asking}
        busy={remove.isPending}
        error={remove.error}
        confirm={() => remove.run(asking)}
        close={() => setAsking(undefined)}
      />
    )
  return (
    <Modal title={text('tokens.uploads.changes.title', { name })} close={close}>
      <HelpText>{text('tokens.uploads.changes.text')}</HelpText>
      <Field
        label={text('tokens.uploads.changes.since')}
        type="date"
        value={day}
        onChange={({ target }) => setDay(target.value)}
      />
      {!items && <Pending error={error} />}
      {items?.length === 0 && <p role="status">{text('tokens.uploads.changes.none')}</p>}
      {items && items.length > 2 && box(text('library.delete.all', { count: items.length }), items)}
      {!!items?.length && (
        <Entries>
          {items.map((one) => (
            <Entry key={one.id} name={box(one.title || text('library.untitled'), [one])}>
              <EntryFact>
                {text(one.isNew ? 'tokens.uploads.changes.new' : 'tokens.uploads.changes.changed')} ·{' '}
                <TimeAgo time={one.changed} />
              </EntryFact>
            </Entry>
          ))}
        </Entries>
      )}
      {more && <Button onClick={more}>{text('imports.more')}</Button>}
      <div className={dialog.actions}>
        <Button onClick={close}>{text('app.done')}</Button>
        <Button kind="primary" disabled={chosen.length === 0} onClick={() => setAsking(chosen)}>
          {text('library.delete.action')}
        </Button>
      </div>
    </Modal>
  )
}
