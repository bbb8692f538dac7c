import { lazy, Suspense, useState } from 'react'
import { Link } from 'wouter'
import { type Uploader, uploads } from '../../../../node-core/contract/api/library/uploads.ts'
import type { ApiToken } from '../../../../node-core/contract/api/tokens.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Switch } from '../../../components/forms/switch.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Entries, Entry, EntryFact, HelpText, PageSection } from '../../../components/parts.tsx'
import { useRead } from '../../../queries/api.ts'
import { presetLibrary } from '../../library/library-state.ts'

const UploadChanges = lazy(() => import('./upload-changes.tsx'))

/** Lists each upload token with its conversations. A revoked token stays listed while the library has conversations from it. */
export function Uploaders({ tokens }: { tokens: readonly ApiToken[] }) {
  const text = useText()
  const { data, error } = useRead(uploads['uploads.list'], {})
  if (!data) return <ErrorNotice error={error} />
  const isActive = ({ id }: Pick<Uploader, 'id'>): boolean => tokens.some((token) => token.id === id)
  const unused = tokens.filter(({ id, scopes }) => scopes.includes('upload') && !data.items.some((one) => one.id === id))
  const items = [
    ...data.items.filter((one) => one.conversations > 0 || isActive(one)),
    ...unused.map(({ id, name }) => ({ id, name, conversations: 0, assistants: false })),
  ].sort((a, b) => a.name.localeCompare(b.name) || a.id.localeCompare(b.id))
  if (items.length === 0) return null
  return (
    <PageSection title={text('tokens.uploads')}>
      <HelpText>{text('tokens.uploads.text')}</HelpText>
      <Entries>
        {items.map((uploader) => (
          <UploaderEntry key={uploader.id} {...uploader} isActive={isActive(uploader)} />
        ))}
      </Entries>
    </PageSection>
  )
}

function UploaderEntry({
  id: token,
  name,
  import: run,
  conversations,
  assistants,
  isActive,
}: Omit<Uploader, 'import'> & Partial<Pick<Uploader, 'import'>> & { isActive: boolean }) {
  const text = useText()
  const [isReviewing, setReviewing] = useState(false)
  const count = text('tokens.uploads.count', { count: conversations })
  return (
    <Entry
      name={name}
      actions={
        conversations > 0 && (
          <>
            <Button onClick={() => setReviewing(true)}>{text('tokens.uploads.changes')}</Button>
            <ActionButton
              label={text('tokens.uploads.undo')}
              warning={text('tokens.uploads.undo.text', { name, count: conversations })}
              action={(call) => call(uploads['uploads.undo'], { token })}
            />
          </>
        )
      }
    >
      <EntryFact>
        {run && conversations > 0 ? (
          <Link href="/" onClick={() => presetLibrary({ import: run, archived: 'both' })}>
            {count}
          </Link>
        ) : (
          count
        )}
      </EntryFact>
      {!isActive && <EntryFact>{text('tokens.uploads.ended')}</EntryFact>}
      <Switch
        label={text('tokens.uploads.allow')}
        checked={assistants}
        save={(call, on) => call(uploads['uploads.allow'], { token, assistants: on })}
      />
      <Suspense>{isReviewing && <UploadChanges token={token} name={name} close={() => setReviewing(false)} />}</Suspense>
    </Entry>
  )
}
