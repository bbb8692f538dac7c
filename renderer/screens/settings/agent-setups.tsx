import { useState } from 'react'
import { agents, type Setup } from '../../../node-core/contract/api/library/agents.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { agentNames } from '../../components/format/agent-names.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { Entries, Entry, EntryFact, HelpText, PageSection } from '../../components/parts.tsx'
import { useAgentSetups } from '../../queries/agents.ts'
import { useWrite } from '../../queries/api.ts'
import css from './agent-setups.module.css'

/** Adds VIVIM to AI programs on the node's computer. Renders nothing for those who may not. */
export function AgentSetups() {
  const text = useText()
  const { data, refetch } = useAgentSetups()
  if (!data) return null
  return (
    <PageSection title={text('agents.setup.title')}>
      <HelpText>{text('agents.setup.lead')}</HelpText>
      <Entries>
        {data.items.map((setup) => (
          <SetupEntry key={setup.target} setup={setup} changed={refetch} />
        ))}
      </Entries>
    </PageSection>
  )
}

function SetupEntry({
  setup: { target, installed, files, problem },
  changed,
}: {
  setup: Setup
  changed: () => Promise<unknown>
}) {
  const text = useText()
  const [asking, setAsking] = useState(false)
  const change = useWrite(agents['agents.set-up'], { onSuccess: () => changed().then(() => setAsking(false)) })
  const name = target === 'command' ? text('agents.setup.command') : agentNames[target]
  const action = (
    <Button
      disabled={!installed && problem !== undefined}
      onClick={() => (installed ? change.mutate({ target, on: false }) : setAsking(true))}
    >
      {text(installed ? 'agents.setup.remove' : 'agents.setup.add')}
      <span className="visually-hidden"> {name}</span>
    </Button>
  )
  return (
    <Entry name={name} own={installed && text('agents.setup.added')} actions={action}>
      {problem && (
        <EntryFact>
          {text('agents.setup.problem')} <bdi lang="en">{problem}</bdi>
        </EntryFact>
      )}
      {change.error && !asking && <ErrorNotice error={change.error} />}
      {asking && (
        <Confirm
          title={name}
          action={text('agents.setup.add')}
          busy={change.isPending}
          confirm={() => change.mutate({ target, on: true })}
          close={() => setAsking(false)}
        >
          <p>{text(target === 'command' ? 'agents.setup.confirm.command' : 'agents.setup.confirm')}</p>
          {files.map(({ path, content }) => (
            <pre key={path} className={css.file} dir="ltr">
              <strong>{path}</strong>
              {`\n${content}`}
            </pre>
          ))}
          {change.error && <ErrorNotice error={change.error} />}
        </Confirm>
      )}
    </Entry>
  )
}
