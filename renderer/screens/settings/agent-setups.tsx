import { useState } from 'react'
import type { AssistantReads } from '../../../node-core/contract/api/fields.ts'
import { agentNames, agents, type Setup } from '../../../node-core/contract/api/library/agents.ts'
import { useText } from '../../app/language/language.tsx'
import { ReadsChoice } from '../../components/assistants/reads-choice.tsx'
import { Button } from '../../components/button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { Entries, Entry, EntryFact, HelpText, PageSection } from '../../components/parts.tsx'
import { useAgentSetups, useSetupPlan } from '../../queries/agents.ts'
import { useWrite } from '../../queries/write.ts'
import css from './agent-setups.module.css'
import { OtherAgentFolder } from './other-agent-folder.tsx'
import { isSetUp, RecallOffer, RecallOption } from './recall-offer.tsx'

/** Adds VIVIM to AI programs on the node's computer. Renders nothing for those who may not. */
export function AgentSetups() {
  const text = useText()
  const { data } = useAgentSetups()
  const { data: plan } = useSetupPlan()
  // Once shown, the offer stays, so that it can say what is left to do.
  const [isOffered, setOffered] = useState(false)
  if (plan && !isSetUp(plan) && !isOffered) setOffered(true)
  if (!data) return null
  return (
    <PageSection title={text('agents.setup.title')}>
      {plan && isOffered && <RecallOffer plan={plan} />}
      <HelpText>{text('agents.setup.lead')}</HelpText>
      <Entries>
        {[...data.items, ...data.others].map((setup) => (
          <SetupEntry key={setup.folder ?? setup.target} setup={setup} />
        ))}
      </Entries>
      <OtherAgentFolder />
    </PageSection>
  )
}

function SetupEntry({ setup: { target, folder, installed, recall, reads, limited, files, problem } }: { setup: Setup }) {
  const text = useText()
  const [withBrief, setWithBrief] = useState(true)
  const [chosen, setChosen] = useState<AssistantReads>('sessions')
  const [hadBrief, setHadBrief] = useState(false)
  const [asking, setAsking] = useState(false)
  const change = useWrite(agents['agents.set-up'], { done: () => setAsking(false) })
  const forget = useWrite(agents['agents.set-folder'])
  const isAgent = target !== 'command'
  const name = isAgent ? agentNames[target] : text('agents.setup.command')
  const hiddenName = <span className="visually-hidden"> {folder ? `${name} ${folder}` : name}</span>
  function ask(): void {
    setChosen(reads ?? 'sessions')
    setWithBrief(!installed || recall !== false)
    setHadBrief(recall === true)
    setAsking(true)
  }
  return (
    <Entry
      name={name}
      own={installed && text('agents.setup.added')}
      actions={
        <>
          {installed && isAgent && !problem && (
            <Button onClick={ask}>
              {text('agents.setup.change')}
              {hiddenName}
            </Button>
          )}
          {folder && !installed && (
            <Button onClick={() => forget.run({ path: folder, on: false })}>
              {text('agents.folder.forget')}
              {hiddenName}
            </Button>
          )}
          <Button
            disabled={!installed && problem !== undefined}
            onClick={() => (installed ? change.run({ target, folder, on: false }) : ask())}
          >
            {text(installed ? 'agents.setup.remove' : 'agents.setup.add')}
            {hiddenName}
          </Button>
        </>
      }
    >
      {folder && (
        <EntryFact>
          <bdi dir="ltr">{folder}</bdi>
        </EntryFact>
      )}
      <ErrorNotice error={forget.error} />
      {reads && <EntryFact>{text(limited ? 'readers.reads.limited' : `readers.reads.${reads}`)}</EntryFact>}
      {target === 'codex' && change.answer?.recall && (change.answer.hookChanged || !hadBrief) && (
        <EntryFact>{text('recall.trust')}</EntryFact>
      )}
      {problem && (
        <EntryFact>
          {text('agents.setup.problem')} <bdi lang="en">{problem}</bdi>
        </EntryFact>
      )}
      {!asking && <ErrorNotice error={change.error} />}
      {asking && (
        <Confirm
          title={name}
          action={text(installed ? 'projects.save' : 'agents.setup.add')}
          busy={change.isPending}
          confirm={() => change.run({ target, folder, on: true, recall: withBrief, ...(isAgent && { reads: chosen }) })}
          close={() => setAsking(false)}
        >
          {isAgent && <ReadsChoice value={chosen} change={setChosen} />}
          {recall !== undefined && <RecallOption checked={withBrief} change={setWithBrief} />}
          <p>{text(isAgent ? 'agents.setup.confirm' : 'agents.setup.confirm.command')}</p>
          <Disclosure title={text('recall.paths')} isSet={!isAgent}>
            {(recall === undefined || withBrief ? files : files.slice(0, -1)).map(({ path, content }) => (
              <pre key={path + content} className={css.file} dir="ltr">
                <strong>{path}</strong>
                {`\n${content}`}
              </pre>
            ))}
          </Disclosure>
          <ErrorNotice error={change.error} />
        </Confirm>
      )}
    </Entry>
  )
}
