import { useState } from 'react'
import { useIntl } from 'react-intl'
import { useLocation } from 'wouter'
import type { ApiToken } from '../../../../node-core/contract/api/tokens.ts'
import { tokens } from '../../../../node-core/contract/api/tokens.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, EntryFact, Page, PageSection } from '../../../components/parts.tsx'
import { useAssistantActivity, useTokens } from '../../../queries/tokens.ts'
import { AgentSetups } from '../agent-setups.tsx'
import { NewToken } from './new-token.tsx'
import { useCircleNames } from './token-circles.tsx'
import { useProjectNames } from './token-projects.tsx'

/** API tokens, and the log of MCP tool calls. */
export function TokensSection() {
  const text = useText()
  const { data, error } = useTokens()
  const [, navigate] = useLocation()
  const [creating, setCreating] = useState(false)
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
              <Button kind="primary" onClick={() => setCreating(true)}>
                {text('tokens.new')}
              </Button>
            </Actions>
          </PageSection>
          <Activity />
        </>
      ) : error ? (
        <ErrorNotice error={error} />
      ) : (
        <Loading />
      )}
      {creating && <NewToken close={() => setCreating(false)} />}
    </Page>
  )
}

export function TokenEntry({ token, canRevoke = true }: { token: ApiToken; canRevoke?: boolean }) {
  const { id, name, scopes, reads, tags, projects, circles, expires, lastUsed, connector } = token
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
      {!scopes.includes('add') && (reads === 'sessions' || tags.length + projects.length === 0) && (
        <EntryFact>{text(`readers.reads.${reads ?? 'all'}`)}</EntryFact>
      )}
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

function Activity() {
  const text = useText()
  const items = useAssistantActivity().data?.items ?? []
  if (items.length === 0) return null
  return (
    <PageSection title={text('tokens.activity')}>
      <Entries>
        {items.map(({ id, client, tool, subject, time, error }) => (
          <Entry key={id} name={client} state={error !== null && text('tokens.failed')}>
            <EntryFact>
              <code>{tool}</code> <bdi>{subject}</bdi> · <TimeAgo time={time} />
            </EntryFact>
          </Entry>
        ))}
      </Entries>
    </PageSection>
  )
}
