import { useState } from 'react'
import { useIntl } from 'react-intl'
import { useLocation } from 'wouter'
import { type ApiToken, readsNothing, readsSecretLinks, tokens } from '../../../../node-core/contract/api/tokens.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, EntryFact, Page, PageSection } from '../../../components/parts.tsx'
import { useTokens } from '../../../queries/tokens.ts'
import { AgentSetups } from '../agent-setups.tsx'
import { NewToken } from './new-token.tsx'
import { NewUploadToken } from './new-upload-token.tsx'
import { TokenActivity } from './token-activity.tsx'
import { useCircleNames } from './token-circles.tsx'
import { useProjectNames } from './token-projects.tsx'
import { Uploaders } from './uploaders.tsx'

/** API tokens, what they have uploaded, and what they and assistants have read. */
export function TokensSection() {
  const text = useText()
  const { data, error } = useTokens()
  const [, navigate] = useLocation()
  const [creating, setCreating] = useState<'token' | 'upload'>()
  return (
    <Page title={text('tokens.title')} lead={text('tokens.lead')}>
      <Actions>
        <Button onClick={() => navigate('/settings/connect')}>{text('connect.title')}</Button>
      </Actions>
      {data ? (
        <>
          <AgentSetups />
          <PageSection title={text('tokens.list')}>
            {data.items.length > 0 && (
              <Entries>
                {data.items.map((token) => (
                  <TokenEntry key={token.id} token={token} />
                ))}
              </Entries>
            )}
            <Actions>
              <Button kind="primary" onClick={() => setCreating('token')}>
                {text('tokens.new')}
              </Button>
              <Button onClick={() => setCreating('upload')}>{text('tokens.upload.new')}</Button>
            </Actions>
          </PageSection>
          <Uploaders tokens={data.items} />
          <TokenActivity />
        </>
      ) : error ? (
        <ErrorNotice error={error} />
      ) : (
        <Loading />
      )}
      {creating === 'token' && <NewToken close={() => setCreating(undefined)} />}
      {creating === 'upload' && <NewUploadToken close={() => setCreating(undefined)} />}
    </Page>
  )
}

export function TokenEntry({ token, canRevoke = true }: { token: ApiToken; canRevoke?: boolean }) {
  const { id, name, scopes, reads, tags, projects, circles, created, expires, lastUsed, connector, unknownTags } = token
  const text = useText()
  const intl = useIntl()
  const [asking, setAsking] = useState(false)
  const limits = [...tags, ...useProjectNames(projects), ...useCircleNames(circles)]
  return (
    <Entry name={name} actions={canRevoke && <Button onClick={() => setAsking(true)}>{text('tokens.revoke')}</Button>}>
      <EntryFact>
        {intl.formatList(
          scopes.map((scope) => text(`tokens.scope.${scope}`)),
          { type: 'unit' },
        )}
        {limits.length > 0 && ` · ${text('tokens.limited', { names: intl.formatList(limits) })}`}
      </EntryFact>
      {!readsNothing(token) && (reads === 'sessions' || tags.length + projects.length === 0) && (
        <EntryFact>{text(`readers.reads.${reads ?? 'all'}`)}</EntryFact>
      )}
      {scopes.includes('messages') && <EntryFact>{text('tokens.reads.messages')}</EntryFact>}
      {readsSecretLinks(token) && <EntryFact>{text('tokens.reads.links')}</EntryFact>}
      {unknownTags && <EntryFact>{text('tokens.tags.unknown', { names: intl.formatList(unknownTags) })}</EntryFact>}
      <EntryFact>
        {lastUsed === null ? (
          text('tokens.unused')
        ) : (
          <>
            {text('settings.sessions.used')} <TimeAgo time={lastUsed} />
          </>
        )}
        {expires !== null && ` · ${text('tokens.until', { day: intl.formatDate(expires, { dateStyle: 'medium' }) })}`}
      </EntryFact>
      <EntryFact>
        {text('tokens.created', { day: intl.formatDate(created, { dateStyle: 'medium', timeStyle: 'short' }) })}
      </EntryFact>
      {connector?.device && <EntryFact>{text('connect.device')}</EntryFact>}
      {asking && (
        <FormDialog
          role="alertdialog"
          kind="danger"
          title={name}
          submit={text('tokens.revoke')}
          action={(call) => call(tokens['tokens.revoke'], { token: id })}
          close={() => setAsking(false)}
        >
          <p>{text('tokens.revoke.text')}</p>
        </FormDialog>
      )}
    </Entry>
  )
}
